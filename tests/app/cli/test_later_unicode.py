"""Names that a Python with a later Unicode has stored still open. As new input, they are refused."""

import json
from pathlib import Path
from urllib.parse import quote

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.course.homework.links import read_assignment
from app.run.saves.saving import link_save, propose_name, save_session
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.views.wallet.address_book import CONTACTS_FILE, AddressBook
from chain.scenario import build
from chain.units import SECOND
from chain.wallet.address import encode_address

LATER = "\U00050000"
"""No version of Unicode has it yet."""
SECRETS = "correct horse battery\nlegal winner thank year wave sausage worth useful legal winner thank yellow\n"


def test_the_names_of_a_wallet_its_accounts_and_its_contacts(chainroom, home: Path, monkeypatch) -> None:
    with monkeypatch.context() as later_python:
        later_python.setattr("app.base.storage.accounts._check_label", lambda label, _: label)
        names = ("--name", f"Work{LATER}", "--label", f"Ana{LATER}")
        assert chainroom("wallet", "restore", "--password-stdin", "--words-stdin", *names, stdin=SECRETS).exit_code == 0
        AddressBook(home / CONTACTS_FILE).add(f"Ben{LATER}", encode_address(bytes(20)))

    for command, name in (("list", "Ana"), ("wallets", "Work")):
        shown = chainroom("wallet", command, "--json")
        assert name + LATER in json.dumps(json.loads(shown.stdout), ensure_ascii=False)
    assert [contact.label for contact in AddressBook(home / CONTACTS_FILE).contacts] == [f"Ben{LATER}"]
    assert "printable" in chainroom("wallet", "account", "0", "--rename", f"Cem{LATER}").stderr


def test_the_name_of_a_save(chainroom) -> None:
    name = f"{LATER} run"
    assert chainroom("run", "quiet", "--until", "1s", "--save", "plain").exit_code == 0
    (get_saves() / "plain.json").rename(get_saves() / f"{name}.json")
    assert name in [entry["name"] for entry in json.loads(chainroom("saves", "list", "--json").stdout)]
    assert chainroom("replay", name, "--verify").exit_code == 0

    saves = Saves(get_saves())
    session = Session(build(read_shipped_scenario("quiet")))
    session.simulation.run_until(2 * SECOND)
    session.go_live()
    session.tag.save = link_save(saves, name, saves.read(name))
    save_session(saves, session, propose_name(saves, session))
    assert {path.stem for path in get_saves().glob("*.json")} == {name, f"{name} 2"}
    assert "can't contain" in chainroom("run", "quiet", "--until", "1s", "--save", f"new {LATER}").stderr


def test_the_name_in_a_link_to_homework(chainroom) -> None:
    link = "https://example.org/#lesson=forks&code=k7"
    assert read_assignment(f"lesson=forks&code=k7&student=Ana{quote(LATER)}").student == f"Ana{LATER}\tk7"
    assert "special characters" in chainroom("lesson", "start", link, "--student", f"Ana{LATER}").stderr
    assert "damaged" in chainroom("lesson", "start", f"{link}&student=Ana%E2%80%AE").stderr
