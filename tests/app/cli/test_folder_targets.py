"""A target that ends in a slash is a folder, and never becomes the name of a file."""

import click
import pytest
from click.testing import CliRunner

from app.cli.base import TargetFile
from app.cli.root import cli


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("folder", ["backup/", "talks/week 1/", "pictures.png/", "talk.pdf/"])
def test_a_save_is_exported_into_a_folder_that_is_missing(tmp_path, folder):
    result = CliRunner().invoke(cli, ["saves", "export", "a-fork", folder])
    assert result.exit_code == 0, result.output
    assert (tmp_path / folder / "a-fork.json").is_file()


def test_an_unknown_save_creates_no_folder_and_a_file_is_no_folder(tmp_path):
    assert CliRunner().invoke(cli, ["saves", "export", "nothing", "backup/"]).exit_code == 1
    assert not (tmp_path / "backup").exists()
    (tmp_path / "notes").write_text("Her own notes")
    assert CliRunner().invoke(cli, ["saves", "export", "a-fork", "notes/", "--force"]).exit_code == 1
    assert (tmp_path / "notes").read_text() == "Her own notes"


@pytest.mark.parametrize(
    "words", ["wallet labels export out/", "lesson scorm forks --out out/", "check --starter out/"]
)
def test_a_command_that_needs_a_file_refuses_a_folder(tmp_path, words):
    result = CliRunner().invoke(cli, words.split())
    assert result.exit_code == 1
    assert "Add the name of the file" in result.stderr
    assert not (tmp_path / "out").exists()


def iter_parameters(command, context):
    yield from command.params
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            yield from iter_parameters(command.get_command(context, name), context)


def test_every_file_that_a_command_writes_is_a_target():
    paths = [given for given in iter_parameters(cli, click.Context(cli)) if isinstance(given.type, click.Path)]
    written = [given for given in paths if given.name in ("target", "table", "svg", "csv", "marks", "starter")]
    assert len(written) > 15
    assert [given.name for given in written if not isinstance(given.type, TargetFile)] == ["target"], "saves export's"
