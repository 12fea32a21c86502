"""The coins that go with a figure of code."""

from typing import Annotated

from msgspec import Meta

from app.course.subjects import read_subject
from app.course.subjects.code.calls import Subject as Code
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.flows import FlowsFigure
from chain.errors import InvalidInput
from chain.wording import quote_value


class Subject(BaseSubject, frozen=True):
    """Beside `code` of `calls`: the contract's coins, and what its caller has got, at the call that is shown there."""

    label: Annotated[str, Meta(min_length=1, max_length=24)] = "The contract"
    """What to call the contract."""

    def build(self, moment: Moment) -> FlowsFigure:
        code = read_subject(moment.step.figure)
        if not isinstance(code, Code):
            sentence = f"Flows of calls must go beside code of calls, not {quote_value(moment.step.figure['of'])}."
            raise InvalidInput(
                "figure", moment.step.figure["of"], "code of calls, for flows of calls to go beside", sentence=sentence
            )
        replay, index = code.find_stop(moment)
        return replay.build_flows(index, self.label)
