"""SCORM packages. tests/browser/test_marks.py runs one on a platform."""

import re
import zipfile
from pathlib import Path
from xml.etree import ElementTree

import pytest
from click.testing import CliRunner, Result

from app.cli.root import cli
from app.course.homework.suspended import count_longest
from app.course.sets import build_set
from app.web.scorm import FOLDER, MODULES, build_script
from tests.helpers.web_lessons import LESSON

SITE = "https://example.org/chainroom"
NAMESPACES = {"": "http://www.imsproject.org/xsd/imscp_rootv1p1p2"}
SCORM_TYPE = "{http://www.adlnet.org/xsd/adlcp_rootv1p2}scormtype"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("CHAINROOM_SITE", raising=False)


def pack(arguments: str) -> Result:
    return CliRunner().invoke(cli, f"lesson scorm {arguments}")


def test_the_manifest_launches_one_page_and_lists_every_file() -> None:
    assert "not verified" in pack(f"short-path --site {SITE}").stderr
    with zipfile.ZipFile("short-path-scorm.zip") as archive:
        manifest = ElementTree.fromstring(archive.read("imsmanifest.xml"))
        [resource] = manifest.find("resources", NAMESPACES)
        [item] = manifest.findall("organizations/organization/item", NAMESPACES)
        assert {file.get("href") for file in resource} == set(archive.namelist()) - {"imsmanifest.xml"}
        assert f'"{SITE}/#set=short-path&amp;code=' in archive.read(resource.get("href")).decode()
    assert manifest.findtext("metadata/schemaversion", namespaces=NAMESPACES) == "1.2"
    assert (resource.get(SCORM_TYPE), resource.get("identifier")) == ("sco", item.get("identifierref"))
    assert item.findtext("title", namespaces=NAMESPACES) == "The short path"


def test_the_script_joins_all_modules_without_a_clash_of_names() -> None:
    assert set(MODULES) == {path.name for path in FOLDER.glob("*.js")}
    script = build_script()
    names = re.findall(r"^(?:async )?(?:function|const|let|class) (\w+)", script, re.MULTILINE)
    assert len(names) == len(set(names)) > 40
    assert not re.search(r"^(import|export) ", script, re.MULTILINE)


def test_refuses_more_progress_than_a_platform_can_keep(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.web.scorm.MAX_SUSPEND_LETTERS", count_longest(build_set(["forks"]).lessons))
    assert pack(f"forks --site {SITE}").exit_code == 0
    assert "Make several packages" in pack(f"forks fees --site {SITE}").stderr


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ("forks", "--site URL"),
        ("forks --site javascript:alert(1)", "the address of the browser version"),
        (f"mine.toml --site {SITE}", "give out links"),
        (f"forks --site {SITE} --out mine.toml", "already exists"),
    ],
)
def test_says_what_to_do_instead(arguments: str, advice: str) -> None:
    Path("mine.toml").write_text(LESSON, encoding="utf-8")
    result = pack(arguments)
    assert result.exit_code != 0
    assert advice in result.stderr
    assert not list(Path().glob("*.zip"))
