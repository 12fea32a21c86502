"""Long walks through a used program, under proof of work, and the protocols that have no file of their own."""

import pytest

from tests.helpers.walk_laws import OTHERS, SEEDS, walk
from tests.helpers.walk_laws import short_work as short_work  # noqa: PLC0414  # a fixture

pytestmark = pytest.mark.crossing


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", OTHERS)
async def test_a_long_walk_shows_only_the_open_run(still_app, tmp_path, protocol, seed):
    await walk(still_app, tmp_path, protocol, seed)
