"""Who has voted in a poll is known for as long as it is open."""

from app.run.classes.poll_voters import PollVoters
from tests.helpers.class_records import CLASS


def test_voters_survive_a_restart_and_leave_no_file_behind(tmp_path):
    voters = {"1": [*range(1000)]}
    PollVoters(tmp_path, CLASS).store(voters)
    restarted = PollVoters(tmp_path, CLASS)
    assert restarted.stored == voters
    restarted.store({})
    assert not [*tmp_path.iterdir()]


def test_a_damaged_file_has_no_voters(tmp_path):
    (tmp_path / f"{CLASS}.voters").write_bytes(b'{"1": [')
    assert PollVoters(tmp_path, CLASS).stored == {}
