"""Class lists, as exported by school software or typed by teachers. The columns with names are detected.

Columns are separated by commas, semicolons or tabs, and identified by their heading. Without one, a column holds names
if most of its cells have letters but no digits or @, and few cells repeat. All of this is guesswork, so the notes name
the columns that were used, every row that was left out, and the rows that were kept in doubt. Those on a
row that may be a lost student, or part of a name, are also *doubts*, which the teacher sees before links are made.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import count
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import SAVE_AS_UTF_8
from app.base.storage.list_table import ListRow, ListTable, read_table
from app.base.storage.texts import to_plain_lines
from app.base.text import clean
from app.course.homework.members import ID_HEADING, Member, list_members
from app.course.homework.shell_words import drop_shell_signs

HEADINGS: Final = {
    "last": r"last|family|sur|famille|(sur|long|lang|nach|familien|zu)namen?|apellidos?|cognome|achternaam|efternamn|"
    r"etternavn|efternavn|nazwisko|sobrenome|příjmení|soyad[ıi]?|vezetéknév|sukunimi|фамилия|прізвище|επώνυμο|姓|"
    r"姓氏|苗字|성|họ|priezvisko|prezime|priimek|pavardė|uzvārds|perekonnanimi|apelido",
    "first": r"first|given|fore|forenames?|vornamen?|pr[ée]noms?|nombres?|nome|voornaam|"
    r"förnamn|fornavn|imi[ęe]|jméno|ad[ıi]?|keresztnév|utónév|etunimi|имя|ім|όνομα|名|"
    r"tên|meno|ime|vardas|vārds|eesnimi|prenume",
    "usual": r"rufnamen?|roepnaam",
    "preferred": r"preferred",
    "whole": r"(schüler)?namen?|names|nom|naam|namn|navn|név|nimi|фио|姓名|"
    r"піб|ονοματεπώνυμο|氏名|名前|名字|이름|성명|الاسم|اسم|نام|שם|nama|nume|isim",
    "person": r"students?|pupils?|participants?|learners?|schülers?|schülerin(nen)?|[ée]l[èe]ves?|alumn[oa]s?|"
    r"alunn[io]|alunos?|uczeń|teilnehmer(innen)?|学生|生徒|학생|الطالب|ученик|öğrenci|siswa",
    "": r"full|legal|display|required|in|innen|des?|l|s|я|and|und|et|y|e|và|đệm|الكامل|מלא|lengkap|completo?|complet|"
    r"vollständiger|primer",
}
"""Words in the headings of columns with names, as in “Apellidos y nombre”."""
SURNAME: Final = r"apellido|apelido|cognom|sobrenome|surname|(last|family) ?name"
ORDINALS: Final = {
    "last": r"first|primer|primeiro|1\.?(st|er|º|°|o)?|patern(o|al)",
    "second": r"second|segundo|segon|2\.?(nd|do|º|°|o)?|matern(o|al)",
}
"""Before or after ``SURNAME``, these tell two surnames apart."""
LAYOUTS: Final = (
    ("first", "last"),
    ("usual", "last"),
    ("first", "whole"),
    ("usual", "whole"),
    ("whole", "last"),
    ("preferred", "last"),
    ("preferred", "whole"),
    *((kind,) for kind in ("whole", "first", "usual", "last", "preferred")),
)
"""The columns of a name, best first. “Name” is the last name beside “Vorname”, and the first beside “Surname”."""
ALSO_NAMES: Final = r"adi|sur|given|last|first|fore|nimi|ime|meno|nama"
"""Headings that people are called, too. They count only beside another heading."""
NOBODY: Final = (
    r"(due )?date|(max(imum)? )?points( possible)?|(class |overall |group )?(average|mean|median)|total|student, test|"
    r"test student|datum|punkte|(klassen)?durchschnitt|summe|moyenne|fecha|puntos|promedio"
)
"""Rows of gradebooks that aren't students."""
NUMBER_SIGN: Final = "#"
"""A heading that ends with it, such as “Student #”, is that of numbers."""
CANVAS_POINTS: Final = "Points Possible"
REMARK: Final = r":|\d\D*\s\w|\d{4}"
"""Found in lines such as “Total: 25 students” or “Printed on 1 September”, but in few names."""
MAX_NAME_LETTERS: Final = 1000


class _Reading(NamedTuple):
    """What there is to say about how a list is read."""

    notes: list[str]
    doubts: list[str]

    def add(self, note: str, *, is_doubt: bool = False) -> None:
        self.notes.append(note)
        if is_doubt:
            self.doubts.append(note)


class ClassList(NamedTuple):
    """The students of a class."""

    students: tuple[str, ...]
    """Unique names: a second Ana Ruiz becomes ``Ana Ruiz 2``."""
    notes: tuple[str, ...]
    """How the file was read, and what the teacher should check."""
    table: ListTable
    heading: ListRow | None
    rows: tuple[ListRow, ...]
    """The row of each student."""
    members: tuple[Member, ...]
    """The students as homework knows them."""
    doubts: tuple[str, ...] = ()
    """The notes on lines that are left out or cut on a guess."""
    uncertain: tuple[str, ...] = ()
    """The names whose letters depend on a guessed encoding."""

    def note_namesakes(self, labels: Sequence[str]) -> ClassList:
        """Return the list with a note on each student whose label is more than their name."""
        pairs = zip((member.name for member in self.members), labels, strict=True)
        renamed = ((name, label) for name, label in pairs if label != name)
        notes = (f"{name} is listed more than once. One of them is called {label} here" for name, label in renamed)
        return self._replace(notes=(*self.notes, *notes))


def read_class_list(path: Path, encoding: str = "", remedy: str = SAVE_AS_UTF_8) -> ClassList:
    """Return the students in a file. Raises MissingFile, StorageError, and InvalidInput for an unknown encoding."""
    known = find_students(read_table(path, encoding, remedy), path.name)
    return known.note_namesakes([member.label for member in known.members])


def find_students(table: ListTable, file_name: str) -> ClassList:
    """Return the students in the table of a file. Raises StorageError if there are none."""
    reading = _Reading([], [])
    rows = [row for row in table.rows if any(row.cells)]
    heading = _find_heading(rows) if rows else None
    names = _find_names(rows, heading, to_plain_lines(table.text), reading)
    if table.source.is_legacy:
        reading.notes.insert(0, table.source.describe(file_name, (name for _, name in names)))
    if not names:
        details = "".join(f". {note}" for note in reading.notes[:5])
        raise StorageError(f"{file_name} has no names. A class list needs one student per row{details}")
    students: dict[str, str] = {}
    unused_numbers: dict[str, Iterator[int]] = {}
    plain_names = []
    for row, listed in names:
        if len(listed) > MAX_NAME_LETTERS:
            raise StorageError(
                f"{file_name} has a name of more than {MAX_NAME_LETTERS:,} characters in line {row.line}. "
                "Put each student on a line of their own, and check the quotation marks"
            )
        name = drop_shell_signs(listed)
        if name != listed:
            reading.add(f"{listed} is called {name} here, so that the command works in every shell")
        numbers = unused_numbers.setdefault(name.casefold(), count(1))
        numbered = (f"{name} {number}" if number > 1 else name for number in numbers)
        student = next(free for free in numbered if free.casefold() not in students)
        students[student.casefold()] = student
        plain_names.append(name)
    rows = [row for row, _ in names]
    if len({row.line for row in rows}) < len(rows):
        table = _give_own_lines(table, [*students.values()])
        rows = table.rows
    members = list_members(table, heading, rows, plain_names, [*students.values()])
    if heading and _find_repeated(heading.cells):  # a row's further IDs are a classmate's
        members = tuple(member._replace(ids=member.keys, numbers=member.numbers[:1]) for member in members)
    return ClassList(
        tuple(students.values()),
        tuple(reading.notes),
        table,
        heading,
        tuple(rows),
        members=members,
        doubts=tuple(reading.doubts),
        uncertain=tuple(table.source.list_uncertain(name for _, name in names)),
    )


def _give_own_lines(table: ListTable, students: list[str]) -> ListTable:
    """Return a table with a row for each student, in which there is room for a mark."""
    rows = [ListRow(line, line, [student]) for line, student in enumerate(students, 1)]
    return table._replace(text="".join(f'"{student}"\n' for student in students), rows=rows)


# The rows -------------------------------------------------------------------------------------------------------------


def _find_names(
    rows: list[ListRow], heading: ListRow | None, text: str, reading: _Reading
) -> list[tuple[ListRow, str]]:
    """Return the students' rows and names, and add to the notes what was used and what was left out."""
    if not rows:
        return []
    if heading is None:
        rows = _spread_single_line(_drop_title(rows, reading))
    else:
        for row in (row for row in rows if row.line < heading.line):
            reading.add(row.leave_out("above the heading"), is_doubt=True)
        is_known = _is_known_heading(heading, rows[-1])
        reading.add(heading.leave_out("the heading" if is_known else "may be the heading"), is_doubt=not is_known)
        if repeated := _find_repeated(heading.cells):
            reading.add(
                f"Line {heading.line} repeats the heading for names, as “{repeated}”. Only the first is read",
                is_doubt=True,
            )
        rows = [row for row in rows if row.line > heading.line]
    titles = heading.cells if heading else []
    columns = _drop_preferred(_find_headed(titles), titles, rows) or _guess_columns([row.cells for row in rows])
    columns = _drop_repeated_part(columns, rows)
    if not columns:
        return []
    if heading and not _find_headed(titles) and _is_repetitive([_pick(row.cells, columns, 0) for row in rows]):
        reading.add(
            f"“{heading.get(columns[0])}” is too repetitive for names. If the list is anonymous, use another one"
        )
        return []
    reading.add(_describe_columns(columns, heading))
    is_last_first = not heading and 2 * len(re.findall(r"^[^,;\t\n]+, [^,\n]+$", text, re.M)) > len(rows)
    gap = ", " if is_last_first else " "
    names = [gap.join(filter(None, _pick(row.cells, columns, len(titles)))) for row in rows]
    names = [re.sub(r"^(\d+[.)]?|[-–•*])\s+", "", name) for name in names]
    kept = _keep_students(list(zip(rows, names, strict=True)), columns, titles, reading)
    for row, name in _list_cut(kept, columns, titles):
        written = clean(", ".join(filter(None, row.cells)), 70)
        reading.add(f"Only “{name}” is read as a name in line {row.line}: {written}", is_doubt=True)
    if kept and heading is None:
        first, name = kept[0]
        reading.add(f"No heading was recognised, so the first student is {name}, in line {first.line}")
    return kept


def _keep_students(
    named: list[tuple[ListRow, str]], columns: list[int], titles: list[str], reading: _Reading
) -> list[tuple[ListRow, str]]:
    """Return the rows that are students, with their names. The others, and doubtful ones, get a note."""
    has_few_remarks = 2 * sum(bool(re.search(REMARK, name)) for _, name in named) < len(named)
    needed = columns[:2]  # not everyone has a second surname
    whole = [row for row, _ in named if all(map(row.get, needed))]
    has_mail = 2 * sum("@" in "".join(row.cells) for row in whole) > len(whole)
    points_line = next((row.line for row, _ in named if CANVAS_POINTS in row.cells), 0)
    kept: list[tuple[ListRow, str]] = []
    for row, name in named:
        lacks_part = bool(whole) and not all(map(row.get, needed))
        lacks_mail = has_mail and "@" not in "".join(row.cells)
        if row.cells == titles:
            reading.add(row.leave_out("the heading again"))
        elif not any(map(str.isalpha, name)):
            is_rule = not any(map(str.isalnum, "".join(row.cells)))
            is_canvas_heading = row.line < points_line and not kept  # as its “Manual Posting”
            reading.add(row.leave_out("no name"), is_doubt=not (is_canvas_heading or is_rule))
        elif re.fullmatch(NOBODY, name.casefold()):
            reading.add(row.leave_out("looks like no student"))
        elif has_few_remarks and re.search(REMARK, name):
            reading.add(row.leave_out("looks like no student"), is_doubt=True)
        elif lacks_part and lacks_mail:
            reading.add(row.leave_out("only half a name, and no email address"), is_doubt=True)
        else:
            kept.append((row, name))
            if lacks_part or lacks_mail:
                reading.add(f"Check line {row.line}, which has less than the others. It counts as the student {name}")
            if row.last_line > row.line:
                joined = f"Quotation marks join lines {row.line} to {row.last_line} into one student: {name}"
                reading.add(joined, is_doubt=not titles)
    return kept


def _list_cut(kept: list[tuple[ListRow, str]], columns: list[int], titles: list[str]) -> list[tuple[ListRow, str]]:
    """Return the students whose row has words that may be the rest of their name, or a classmate's."""
    wordy_by_column: dict[int, list[tuple[ListRow, str]]] = {}
    for row, name in kept:
        for column, cell in enumerate(row.cells):
            if cell and column not in columns and _has_other_word(cell, name):
                wordy_by_column.setdefault(column, []).append((row, name))
    cut = set()
    for column, wordy in wordy_by_column.items():
        is_rare = 2 * len(wordy) <= len(kept)
        is_varied = 4 * len({row.get(column) for row, _ in wordy}) > 3 * len(wordy)
        for row, name in wordy:
            is_short = len(name.split()) <= len(columns)
            if column < len(titles):  # a comma may have pushed half of a name under the next heading
                is_cut = is_rare and is_short and len(columns) == 1 and column == columns[0] + 1
            else:
                is_cut = is_rare or (is_varied and (is_short or " " in row.get(column)))
            if is_cut:
                cut.add(row.line)
    return [(row, name) for row, name in kept if row.line in cut]


def _has_other_word(cell: str, name: str) -> bool:
    """Return whether a cell has a word that is neither in a name, nor a number, an ID or an email address."""
    return any(any(map(str.isalpha, word)) and not _is_data(word) and word not in name for word in cell.split())


def _is_known_heading(heading: ListRow, below: ListRow) -> bool:
    """Return whether a heading has a word for names or, above an ID or an email address, a word for that."""
    above_data = (cell.casefold() for column, cell in enumerate(heading.cells) if _is_data(below.get(column)))
    has_id = any(ID_HEADING.fullmatch(cell) or cell in ("email", "e-mail") for cell in above_data)
    return has_id or bool(_find_headed(heading.cells))


def _is_data(cell: str) -> bool:
    """Return whether a cell is a number, an ID or an email address."""
    return bool(re.search(r"[\d@]", cell))


def _find_heading(rows: list[ListRow]) -> ListRow | None:
    """Return the heading, known by its words or, in any language, by having words above numbers or addresses."""
    best = max(rows[:10], key=lambda row: (len(_find_headed(row.cells)), sum(map(bool, row.cells))))
    if _find_headed(best.cells):
        return best
    first = next((row for row in rows[:10] if sum(map(bool, row.cells)) > 1), None)
    if first is None or any(map(_is_data, first.cells)):
        return None
    below = [row for row in rows if row.line > first.line]
    for column, cell in enumerate(first.cells):
        is_word = any(map(str.isalpha, cell)) or cell in ("#", "№")
        if is_word and len(below) > 1 and all(_is_data(row.get(column)) for row in below):
            return first
    return None


def _drop_title(rows: list[ListRow], reading: _Reading) -> list[ListRow]:
    """Drop a title: the only line with digits, or one that is set apart and has another form than the rest."""
    first, *rest = rows
    if not rest:
        return rows
    has_digits = [any(map(str.isdigit, "".join(row.cells))) for row in rows]
    words = [len(" ".join(row.cells).split()) for row in rows]
    is_block = len(rest) > 1 and rest[1].line == rest[0].last_line + 1
    is_apart = rest[0].line > first.last_line + 1 and is_block and words[0] not in words[1:]
    if is_apart or (has_digits[0] and not any(has_digits[1:])):
        reading.add(first.leave_out("looks like a title"), is_doubt=True)
        return rest
    return rows


def _spread_single_line(rows: list[ListRow]) -> list[ListRow]:
    """Return a row for each name, if a single line lists the class: ``Ana, Ben, Zoë``."""
    cells = [cell for cell in rows[0].cells if cell]
    is_class = len(cells) > 2 or all(" " in cell for cell in cells)
    if len(rows) > 1 or not is_class or re.search(r"\d", "".join(cells)):
        return rows
    return [rows[0]._replace(cells=[cell]) for cell in cells]


# The columns ----------------------------------------------------------------------------------------------------------


def _describe_columns(columns: list[int], heading: ListRow | None) -> str:
    titles = [f"“{heading.get(column)}”" if heading and heading.get(column) else str(column + 1) for column in columns]
    return f"The names are from {'columns' if len(columns) > 1 else 'column'} {' and '.join(titles)}"


def _is_repetitive(names: list[list[str]]) -> bool:
    """Return whether a third of the names repeat another, as in a column with the status of submissions."""
    return 3 * len({tuple(name) for name in names}) <= 2 * len(names)


def _drop_preferred(columns: list[int], titles: list[str], rows: list[ListRow]) -> list[int]:
    """Leave out a preferred name beside “Name”, unless most students have only a surname there."""
    if [_read_heading(titles[column]) for column in columns] != ["preferred", "whole"]:
        return columns
    has_full_names = 2 * sum(" " in row.get(columns[1]) for row in rows) >= len(rows)
    return columns[1:] if has_full_names else columns


def _drop_repeated_part(columns: list[int], rows: list[ListRow]) -> list[int]:
    """Return only the column with full names if it contains the others."""
    for whole in reversed(columns):
        if all({*row.get(part).split()} <= {*row.get(whole).split()} for row in rows for part in columns):
            return [whole]
    return columns


def _find_headed(row: list[str]) -> list[int]:
    """Return the columns with names, first names first; empty if the row is not a heading."""
    columns: dict[str, int] = {}
    kinds = {cell: _read_heading(cell) for cell in set(row)}
    for column in sorted(range(len(row)), key=lambda index: "name" not in row[index].casefold()):
        columns.setdefault(kinds[row[column]], column)
    known = [cell for cell in row if kinds[cell] != "other"]
    if len(known) == 1 and re.fullmatch(ALSO_NAMES, known[0].casefold()):
        return []
    layout = next((layout for layout in LAYOUTS if all(kind in columns for kind in layout)), ())
    if "last" in layout and "second" in columns:
        layout += ("second",)
    return [columns[kind] for kind in layout]


def _find_repeated(row: list[str]) -> str:
    """Return a heading for names that an earlier column has too, with any number, as in a class in two halves."""
    seen = set()
    for cell in row:
        plain = cell if cell.endswith(NUMBER_SIGN) else re.sub(r"[\W\d_]+", " ", cell).strip()
        if plain.casefold() in seen and _read_heading(plain) != "other" and _read_heading(cell) != "second":
            return cell
        seen.add(plain.casefold())
    return ""


def _read_heading(cell: str) -> str:
    """Return which names a column has: a kind in ``LAYOUTS``, ``second`` for a second surname, or ``other``."""
    text = re.sub("([a-z])([A-Z])", r"\1 \2", cell).casefold().removesuffix("/a")  # as in “Alumno/a”
    for kind, ordinal in ORDINALS.items():
        if re.fullmatch(rf"({ordinal})[ _.-]*({SURNAME})|({SURNAME})[ _(-]*({ordinal})\)?", text):
            return kind
    text = re.sub(r"\b(first|given|fore|preferred|last|family|sur)[ _-]?names?\b", r"\1", text)
    words = set(re.findall(r"[^\W\d_]+", text))
    kinds = {next((kind for kind, form in HEADINGS.items() if re.fullmatch(form, word)), "other") for word in words}
    if "other" in kinds or not kinds - {""} or re.search(r"\d", cell) or cell.endswith(NUMBER_SIGN):
        return "other"
    parts = kinds & {"first", "usual", "last"}
    if "preferred" in kinds and "last" not in parts:
        return "preferred"
    return parts.pop() if len(parts) == 1 and not {"first", "whole"} <= kinds else "whole"


def _pick(row: list[str], columns: list[int], width: int) -> list[str]:
    """Return the cells with a student's name. Under a single heading, an unquoted ``Ruiz, Ana`` is one name."""
    if width and len(columns) == 1 and len(row) > width and all(row):
        return [", ".join(row[columns[0] : columns[0] + 1 + len(row) - width])]
    return [row[column] for column in columns if column < len(row)]


def _guess_columns(rows: list[list[str]]) -> list[int]:
    """Return the first two columns that look like names, or one that has full names."""
    found = []
    width = max(map(len, rows), default=0)
    end = r"(?=[^\d@]*$)" if width > 1 else ""  # “Ana Ruiz 3b” has no column for the group
    name_start = re.compile(rf"(\d+[.)]? )?{end}[^\d@]*[^\W\d_]{{2}}")
    for column in range(width):
        cells = [row[column] for row in rows if column < len(row) and row[column]]
        names = [cell for cell in cells if name_start.match(cell)]
        if 2 * len(names) > len(cells) and len(set(cells)) > len(cells) // 4:
            found.append(column)
            if 2 * sum(" " in re.sub(r"^\d+[.)]? ", "", cell) for cell in cells) > len(cells):
                return found[:1] if len(found) == 1 else found[:2]
    return found[:2]
