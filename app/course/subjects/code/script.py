"""Two scripts in Bitcoin's language, built word by word, and the people who then try the lock."""

from app.course.subjects.code._plan import Plan
from app.course.subjects.subject import Moment
from app.figures.code import CodeFigure
from chain.errors import InvalidInput


class Subject(Plan, frozen=True):
    """An unlocking script and a lock, to step through with their stack. The learner picks words into the inputs
    `unlock` and `lock`, or types them. After the commit, others search for scripts of their own, which are shown too.

    Tags: at the end of the learner's scripts, the caption has `opens`, `locked` or `not-script`. For a trial, it has
    `by=` with the name, and `opens` or `ruled-out` if the search has settled it. A signature that a thief has taken
    over has `copied=`, such as `copied=sig(Ben)`.
    """

    def build(self, moment: Moment) -> CodeFigure:
        # Listing lessons imports their subjects, and must not load btclib, which a browser downloads on demand.
        from app.course.subjects.code._desk import build_figure

        for key in self.words:
            if not moment.get_input(key).letters:
                raise InvalidInput("input", key, "one that takes a text")
        return build_figure(self, moment)
