"""The locations of the user's files and the shipped ones."""

import json
import ntpath
import posixpath
from pathlib import Path
from types import ModuleType

import pytest

from app.base.storage import paths
from app.base.storage.errors import StorageError
from app.base.storage.import_export import read_text, write_text


@pytest.fixture(autouse=True)
def clean_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("CHAINROOM_HOME", "CHAINROOM_SAVES"):
        monkeypatch.delenv(name, raising=False)


def test_home_is_the_user_data_directory() -> None:
    assert paths.get_home().name == "chainroom"
    assert paths.get_home().is_absolute()
    assert paths.get_saves() == paths.get_home() / "saves"


def test_home_variable_moves_everything(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    assert paths.get_wallet_file() == tmp_path / "wallet.json"
    assert paths.get_settings_file() == tmp_path / "settings.json"
    assert paths.get_themes() == tmp_path / "themes"
    assert paths.get_saves() == tmp_path / "saves"


def test_the_option_overrides_the_variable_which_overrides_the_home(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    monkeypatch.setenv("CHAINROOM_SAVES", str(tmp_path / "variable"))
    assert paths.get_saves() == tmp_path / "variable"
    assert paths.get_saves(tmp_path / "option") == tmp_path / "option"
    monkeypatch.setenv("CHAINROOM_SAVES", "")
    assert paths.get_saves() == tmp_path / "home" / "saves"


def test_expands_a_tilde_to_the_home_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("USERPROFILE", str(tmp_path))  # on Windows
    monkeypatch.setenv("CHAINROOM_HOME", "~/class")
    assert paths.get_home() == tmp_path / "class"


@pytest.mark.parametrize("system", [posixpath, ntpath], ids=["Unix", "Windows"])
def test_keeps_the_tilde_of_an_unknown_user(monkeypatch: pytest.MonkeyPatch, system: ModuleType) -> None:
    monkeypatch.setattr("os.path.expanduser", system.expanduser)
    monkeypatch.setenv("USERPROFILE", "C:/Users/ana")
    monkeypatch.setenv("USERNAME", "ana")
    monkeypatch.setenv("CHAINROOM_HOME", "~nobody-of-this-name/class")
    assert paths.get_home() == Path.cwd() / "~nobody-of-this-name" / "class"


def test_shipped_directories_exist() -> None:
    for directory in (paths.get_shipped_saves(), paths.get_shipped_themes(), paths.get_shipped_scenarios()):
        assert directory.is_dir(), directory


def test_finds_a_site_built_after_the_installation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    packages = tmp_path / "site-packages"
    source = tmp_path / "my downloads"
    record = packages / "chainroom-0.1.0.dist-info" / "direct_url.json"
    record.parent.mkdir(parents=True)
    record.write_text(json.dumps({"url": source.as_uri(), "dir_info": {}}), encoding="utf-8")
    shipped = packages / "app" / "shipped"
    shipped.mkdir(parents=True)
    (packages / "try").mkdir()  # another project's
    monkeypatch.setattr(paths, "_ROOT", packages)
    assert not paths.get_shipped_site().exists()
    (source / "try").mkdir(parents=True)
    (source / "try" / "index.html").touch()
    assert paths.get_shipped_site() == source / "try"
    (shipped / "try").mkdir()
    assert paths.get_shipped_site() == shipped / "try"
    assert paths.list_site_folders() == [shipped / "try", source / "try"]


@pytest.mark.needs("deletion of open files")
def test_survives_the_deletion_of_the_working_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    monkeypatch.setenv("CHAINROOM_HOME", "../data")
    saves = paths.get_saves().resolve()
    (tmp_path / "work").rmdir()
    assert paths.get_saves() == saves
    for use in read_text, lambda path: write_text(path, ""), lambda path: paths.get_saves(Path(path)):
        with pytest.raises(StorageError, match="working folder has been deleted"):
            use("notes")
    assert read_text(str(write_text(str(tmp_path / "notes"), "kept"))) == "kept"
