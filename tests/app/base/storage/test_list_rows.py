"""The splitter keeps each cell's original text, and a stray quotation mark spoils nothing else."""

import csv
from random import Random

import pytest

from app.base.storage.list_rows import split_rows
from app.base.storage.list_table import parse_table


def test_the_originals_make_up_any_text() -> None:
    for seed in range(300):
        text = "".join(Random(seed).choices(['"', '"', ";", ";", " ", "a", "\n", "\r\n", ","], k=30))
        rows = list(split_rows(text.splitlines(keepends=True), ";"))
        assert "".join(row.rewrite(row.originals) for row in rows) == text
        for row in rows:
            for cell, original in zip(row.cells, row.originals, strict=True):
                [[again, *_]] = csv.reader([original or '""'], delimiter=";", skipinitialspace=True)
                assert again.strip() == cell.strip(), text


@pytest.mark.parametrize("stray", ['"Ben Ek;3b', 'Ben Ek";3b', 'Ben Ek;"3b', 'Ben Ek;3b"'])
@pytest.mark.parametrize("position", [0, 1, 2])
def test_a_stray_quote_leaves_the_other_quotes(stray: str, position: int) -> None:
    lines = ['"Ruiz; Ana";3b', '"Wu, Mei, Jr";"a\r\nb"']
    cells = [["Ruiz; Ana", "3b"], ["Wu, Mei, Jr", "a b"]]
    lines.insert(position, stray)
    cells.insert(position, ["Ben Ek", "3b"])
    table = parse_table("\r\n".join(lines).encode(), "class.csv")
    assert [row.cells for row in table.rows] == cells

    marked = table.write_cells({row.line: {2: "7"} for row in table.rows})
    assert [row.cells for row in parse_table(marked, "marks.csv").rows] == [[*row, "7"] for row in cells]
    assert b'"Ruiz; Ana";3b;7\r\n' in marked


def test_a_part_keeps_the_mark_and_the_cells_as_they_were() -> None:
    table = parse_table('\ufeff"Name, full", ID ,x\n"Ruiz, ""Ana""",007,y\nBen,8,z\n'.encode(), "class.csv")
    part = table.write_part({2: {2: "1,5"}}, {1, 2}, [1, 0, 2])
    assert part.decode() == '\ufeff ID ,"Name, full",x\n007,"Ruiz, ""Ana""","1,5"\n'
