"""A lesson with a form, a playground and a payment, for the tests of web pages."""

LESSON = """
title = "Sample"
idea = "Three kinds of steps."
settings = ["consensus.grind_hashes=16", "traffic.rate_per_s=0"]
begin = "1s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }
review = { ask = "And now?", answers = ["Here", "There"], right = 2, reveal = "There." }

[[step]]
text = "Nodes can stop."
task = "Stop node 2."
button = "Stop it"
input = [{ key = "node", label = "Node", min = 1, max = 3 }]
do = ["0s lag n05 1s", "2s stop n01 n0{node}"]
solution = { node = "2" }
goal = { is = "condition", holds = "online == nodes - 2", says = "It has stopped." }
setback = [{ holds = "online == nodes - 1", says = "That was the wrong one." }]
hints = ["It is the second."]

PUZZLE
[[step]]
text = "Coins can move."
task = "Pay someone."
button = "Send coins"
goal = { is = "payment" }
show = ["0s pay 5 to Omar"]
"""
PUZZLE = """
[[step]]
text = "Texts have hashes."
task = "Type otter."
button = "Type"
solution = { text = "otter" }
goal = { is = "puzzle", page = "hash", holds = "field('text') == 'otter'", says = "You have typed it." }
setback = [{ holds = "field('text') != 'otter'", says = "Not that word." }]
"""
CLASS_LESSON = LESSON.replace("PUZZLE", "")
LESSON = LESSON.replace("PUZZLE", PUZZLE)
FIGURE_LESSON = """
title = "Sample"
idea = "Steps on figures."
settings = ["consensus.grind_hashes=16", "traffic.rate_per_s=0"]
begin = "1s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }
wrong = [{ name = "another", step = 1, values = { node = "2" } }]

[[step]]
text = "Each node has a mempool."
task = "Stop the sixth."
button = "Stop {node}"
input = [{ key = "node", label = "Node", min = 1, max = 8, start = "1" }]
do = ["2s stop n06 n0{node}"]
solution = { node = "6" }
goal = { is = "condition", holds = "online == nodes - 1", says = "It has stopped." }
setback = [{ holds = "online == nodes - 2", says = "That was another one." }]
hints = ["It is in the middle.", "Count."]

[step.figure]
is = "chart"
of = "formula"
x = "node"
y = "number('node')"
label = "Off"
says = "{=number('node')} would stop."
"""
STORY_LESSON = """
title = "Sample"
idea = "A run with a story."
scenario = "attack-reentrancy"
settings = ["network.nodes=4"]
begin = "9m50s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }

[[step]]
text = "A thief is about."
task = "Watch the bank."
button = "Watch"
do = ["0s lag n01 1s"]
goal = { is = "condition", holds = "contract_coins('naive_vault') < 20", says = "Robbed." }
hints = ["Wait.", "Wait longer."]
"""
CAST_LESSON = """
title = "Sample"
idea = "A story, some play and a prediction."
settings = ["consensus.grind_hashes=16", "traffic.rate_per_s=0"]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }
review = { ask = "And now?", answers = ["Here", "There"], right = 2, reveal = "There it is." }
background = ["Real rollups post a batch every few minutes."]
wrong = [{ name = "few", step = 1, values = { users = "2" } }, { name = "other", step = 2, values = { who = "You" } }]

[story]
says = ["You pay through a rollup.", "The rollup posts many payments as one batch."]
terms = ["rollup", "batch"]

[story.figure]
is = "flows"
of = "cast"
cast = [{ name = "You", state = "yours" }, { name = "Operator", icon = "factory", note = "gathers them" }]
arrows = [{ from = "You", to = "Operator", label = "5 coins", note = "signed" }]

[[step]]
text = "A batch costs 90 cents."
task = "Bring each share down to 10 cents."
practice = true
button = "Share among {users}"
input = [{ key = "users", label = "Users", min = 1, max = 12, start = "1" }]
solution = { users = "9" }
goal = { is = "puzzle", holds = "number('users') >= 9", says = "They share the fee." }
setback = [{ holds = "True", says = "Each still pays more." }]

[step.figure]
is = "flows"
of = "cast"
drag = "users"
says = "{users} would share the fee."
cast = [
  { name = "Users", icon = "people", then = [{ when = "number('users') >= 9", state = "holds", note = "content" }] },
  { name = "Chain", icon = "chain" },
]
arrows = [{ from = "Users", to = "Chain", label = "{= round(90 / number('users'))} cents each" }]

[[step]]
text = "Somebody orders the payments."
task = "Pick who can leave yours out."
predict = true
button = "It is {who}"
input = [{ key = "who", label = "Who", choices = { You = "you", Operator = "operator" } }]
solution = { who = "Operator" }
goal = { is = "puzzle", holds = "field('who') == 'operator'", says = "The operator fills the batch." }
setback = [{ holds = "True", says = "You only send it." }]

[step.figure]
is = "flows"
of = "cast"
pick = "who"
says = "Your payment is on its way."
outcome = "It has been left out."
cast = [{ name = "You" }, { name = "Operator", icon = "factory", then = [{ state = "broken" }] }]
arrows = [{ from = "Operator", to = "You", label = "refused", when = "True" }]
"""
