"""The sample output in the manual matches what the documented commands and requests return."""

import json
import re
from pathlib import Path
from typing import Any

import httpx2
import pytest
from click.testing import CliRunner

from app.base.storage.installation import name_program
from app.cli.root import cli
from tests.conftest import Serve
from tests.helpers.manual_pages import get_blocks, get_calls, read


@pytest.fixture(autouse=True)
def empty_folders(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    monkeypatch.chdir(tmp_path)


def select_excerpt(output: Any, sample: Any) -> Any:
    """Return the output with only the keys that the sample shows."""
    if isinstance(sample, dict):
        return {key: select_excerpt(output[key], value) for key, value in sample.items()}
    return output


def get_types(fields: dict[str, object]) -> dict[str, type]:
    return {key: type(value) for key, value in fields.items()}


def test_the_sample_report_is_an_excerpt_of_the_real_one() -> None:
    sample = json.loads(get_blocks("docs/report.md", "json")[0])
    result = CliRunner().invoke(cli, get_calls("docs/report.md")[0])
    assert select_excerpt(json.loads(result.stdout), sample) == sample


@pytest.mark.slow
def test_the_sample_verdict_is_the_real_one() -> None:
    [call] = [call for call in get_calls("docs/report.md") if "classroom-pos" in call]
    [sample] = [block for block in get_blocks("docs/report.md", "text") if "stuck" in block]
    assert CliRunner().invoke(cli, call).stdout.startswith(sample)


def test_the_sample_response_has_the_fields_of_a_real_one(serve: Serve) -> None:
    sample = json.loads(get_blocks("docs/serving.md", "json")[0])
    path = re.search(r"'http://127.0.0.1:8000(.+)'", read("docs/serving.md"))[1]
    CliRunner().invoke(cli, ["run", "classroom", "--seed", "7", "--until", "15s", "--save", "sample"])
    served = serve("sample")
    token = served.teacher.partition("token=")[2]
    response = httpx2.get(served.url + path, headers={"Authorization": f"Bearer {token}"}).json()
    assert get_types(response) == get_types(sample)
    assert [get_types(block) for block in response["items"]] == [get_types(block) for block in sample["items"]]


@pytest.mark.slow
def test_the_starter_protocol_fails_as_the_workshop_shows() -> None:
    write_starter, check = get_calls("docs/workshop.md")[:2]
    CliRunner().invoke(cli, write_starter)
    result = CliRunner().invoke(cli, check)
    sample = get_blocks("docs/workshop.md", "text")[0].replace("chainroom play", f"{name_program()} play")
    assert result.exit_code == 1
    assert re.fullmatch(re.escape(sample).replace("…", ".+"), result.stdout), result.stdout
