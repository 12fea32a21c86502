"""A lesson on figures and an exam, as a teacher would write them."""

OWN_LESSON = """
title = "Four"
idea = "An edit changes the hash."
begin = "1s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }
claim = [{ says = "An edit changes the hash.", holds = "tagged('flipped') > tagged('flipped=0')" }]

[[step]]
text = ""
task = "Spin to four."
button = "Keep {n}"
figure = { is = "hash", of = "edit", text = "Otter ", spin = "n" }
solution = { n = "4" }
goal = { is = "puzzle", holds = "number('n') == 4", says = "That is four." }
setback = [{ holds = "number('n') != 4", says = "That is not four." }]
hints = ["More than three.", "Less than five."]

[[step.input]]
key = "n"
label = "Number"
max = 9
"""

OWN_EXAM = (
    """
kind = "exam"
title = "Sums"
idea = "Add."
scenario = "quiet"
begin = "1s"
review = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "Secret." }
"""
    + 2
    * """
[[step]]
text = ""
task = "Add 3 and 4."
button = "Answer"
input = [{ key = "sum", label = "Sum", min = 1, max = 9 }]
solution = { sum = "7" }
goal = { is = "puzzle", holds = "number('sum') == 7", says = "Secret." }
setback = [{ holds = "True", says = "Secret." }]
figure = { is = "chart", of = "formula", x = "sum", y = "number('sum')", label = "Sum", says = "Drag." }
"""
)
