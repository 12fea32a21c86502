"""A short walk through a used program, which keeps the laws of tests/helpers/walk_laws.py."""

import pytest

from tests.helpers.walk_laws import Laws
from tests.helpers.walk_laws import short_work as short_work  # noqa: PLC0414  # a fixture
from tests.helpers.walker import Walker

pytestmark = pytest.mark.crossing


@pytest.mark.quick
async def test_a_short_walk_shows_only_the_open_run(still_app, tmp_path):
    async with Walker(still_app, tmp_path, "proof-of-work", 0, Laws(still_app)) as walker:
        await walker.follow("get_coins wait compare branch begin_lesson return_to_own")
        await walker.walk(6)
