"""What the user does as a teacher: both ways of hosting, and what happens on her page and on the phones."""

from tests.helpers.class_client import get_room
from tests.helpers.week import laws
from tests.helpers.week.acts import act
from tests.helpers.week.diary import ANSWERS, Class, Question, Run, begins_with, list_shown_payments
from tests.helpers.week.in_window import arrive, has_window, is_in_network, list_presentable
from tests.helpers.week.programs import HERE, Command, Desk

LESSON = "sample"
PLAN = f"""
title = "A period"
[[part]]
heading = "One"
[[part]]
heading = "Two"
[[part]]
lesson = "{LESSON}"
[[part]]
heading = "Three"
"""
LATER = "and continues there"


def has_desk(user):
    """She leaves a class alone while another window shows its network: her diary has one entry for each run."""
    desk = user.desk
    others = (window for window in user.windows if window is not desk.window)
    return desk is not None and all(window.shown is not desk.school.network for window in others)


def has_members(user):
    return has_desk(user) and bool(user.desk.school.register.tokens)


def is_in_lesson(user):
    return has_desk(user) and user.desk.run.is_lesson


def is_in_own_network(user):
    return has_desk(user) and not user.desk.run.is_lesson


def has_plan(user):
    return has_desk(user) and user.desk.school.register.plan_position is not None


def _is_open(user, school):
    return any(desk.school is school for desk in user.desks)


# Ways into a class


async def _enter(user, desk, school, run):
    """Note that a server has opened a class in a run. A new class begins with a show of hands or with a student."""
    is_new = school is None
    if is_new:
        school = Class((await desk.ask("GET", "/class/controls"))["id"])
        assert school.id not in user.diary.classes, "an earlier class is continued instead of a new one"
        user.diary.exports = [export for export in user.diary.exports if export.state.class_id != school.id]
    desk.school = school
    user.diary.note_latest(school)
    await laws.check_class(desk)
    await _note_run(user, desk, run)
    if is_new:
        await user.dice.choice([_count_hands, _quiz])(user, desk)
    await user.pay(desk.host.session, run)


async def _note_run(user, desk, run):
    desk.run = run
    run.class_id = desk.school.id
    desk.school.lesson = run if run.is_lesson else None
    if not run.is_lesson:
        desk.school.network = run
    window = desk.window
    if window is None:
        await user.take_up(desk.host.session, run)
        return
    await window.player.until(lambda: window.session is desk.host.session, "the window has followed the class")
    if not run.is_lesson:
        window.own = run
    elif window.own is not desk.school.network:
        window.own = None
    await arrive(user, run)


def _check_latest(user, school, run):
    expected = school.lesson if run.is_lesson else school.network
    if any(window.shown is expected for window in user.windows) and begins_with(expected.payments, run.payments):
        return  # what a window has added since its last save stays there
    is_latest = expected is None or begins_with(run.payments, expected.payments)
    assert is_latest, f"the class is not in its latest network: {run.payments}, not {expected.payments}"


def _check_way_in(user, school, asked, run, *, is_announced):
    """A class goes on in the state that she has asked for, or says that it goes on in a later one."""
    _check_latest(user, school, run)
    assert is_announced or run.payments == asked.payments, "the class goes on in another network without a word"


async def _serve(user, *words):
    command = Command("serve", "--address", HERE, "--port", 0, "--class", *words)
    assert await command.is_serving(), f"the class is not served:\n{command.output}"
    user.server = command.open_desk()
    user.diary.killed = []
    return user.server


async def _see_refusal(*words):
    command = Command("serve", "--address", HERE, "--port", 0, "--class", *words)
    if await command.is_serving():
        await command.interrupt()
        raise AssertionError("two programs serve one class")
    assert "open in another instance of chainroom" in await command.finish(1), command.output


async def _continue_class(user, school, *words):
    if _is_open(user, school):
        await _see_refusal(*words)
        return
    desk = await _serve(user, *words)
    desk.school = school
    await laws.check_class(desk)
    run = user.diary.recognise(desk.host.session)
    assert run.is_lesson or not school.lesson, "the class has lost its lesson"
    _check_latest(user, school, run)
    await _enter(user, desk, school, run)


def _can_serve(user):
    return user.server is None and user.count_programs() < 2


@act(_can_serve, weight=0.5)
async def serve_new_class(user):
    await _enter(user, await _serve(user, "--new", "quiet"), None, Run())


@act(lambda user: _can_serve(user) and user.diary.classes and user.diary.is_latest_class_known, weight=0.7)
async def serve_latest_class(user):
    await _continue_class(user, [*user.diary.classes.values()][-1])


@act(lambda user: _can_serve(user) and user.diary.classes, weight=0.7)
async def resume_class(user):
    school = user.dice.choice([*user.diary.classes.values()])
    await _continue_class(user, school, "--resume", user.dice.choice([school.id, school.register.name or school.id]))


@act(lambda user: user.desks, weight=0.3)
async def serve_open_class(user):
    await _see_refusal("--resume", user.dice.choice(user.desks).school.id)


def _list_class_saves(user):
    return [name for name in list_presentable(user) if user.diary.named[name].class_id in user.diary.classes]


@act(lambda user: _can_serve(user) and _list_class_saves(user), weight=1.5)
async def serve_named_save(user):
    name = user.dice.choice(_list_class_saves(user))
    save = user.diary.named[name]
    school = user.diary.classes[save.class_id]
    if _is_open(user, school):
        await _see_refusal(name)
        return
    desk = await _serve(user, name)
    desk.school = school
    await laws.check_class(desk)
    run = user.diary.recognise(desk.host.session)
    run.is_link_unknown = True
    _check_way_in(user, school, save, run, is_announced=LATER in desk.command.output)
    await _enter(user, desk, school, run)


async def _stop_server(user, *, is_killed):
    desk = user.server
    await desk.client.aclose()
    await user.end(desk.command.interrupt, [desk.run], is_killed=is_killed)
    user.server = None
    user.diary.last = [] if desk.has_had_company else [desk.run]
    user.diary.own = None if desk.run.is_lesson else desk.run


@act(lambda user: user.server, weight=2)
async def stop_server(user):
    await _stop_server(user, is_killed=False)


@act(lambda user: user.server and not user.windows, weight=2)
async def kill_server(user):
    await _stop_server(user, is_killed=True)


def _can_host(user):
    return is_in_network(user) and not user.window.desk


def _is_behind_class(user):
    school = _can_host(user) and user.diary.classes.get(user.window.shown.class_id)
    is_free = school and school.network and not _is_open(user, school)
    return is_free and not begins_with(user.window.shown.payments, school.network.payments)


@act(_can_host, weight=3)
async def let_others_join(user):
    await _host(user, is_going_back=False)


@act(_is_behind_class, weight=2)
async def join_and_go_back(user):
    await _host(user, is_going_back=True)


async def _host(user, *, is_going_back):
    window = user.window
    asked = window.shown
    school = user.diary.classes.get(asked.class_id)
    is_refused = school is not None and _is_open(user, school)
    await window.app.run_command("run.serve")
    await window.expect("This class is already open" if is_refused else "A class")
    asked.is_replay = False
    if is_refused:
        print("   begins another class")
        await window.player.press("enter")
        await window.expect("A class")
    room = get_room(window.app)
    desk = window.desk = Desk(room.host, room.url, room.members.issue_teacher_token(), window=window)
    is_announced = LATER in window.read_dialog()
    assert is_announced or not is_going_back, "the class has gone back without a word"
    later = user.diary.recognise(desk.host.session)
    left = window.session
    await window.player.press("b" if is_going_back else "escape")
    await window.player.home_again()
    if is_refused:
        await _enter(user, desk, None, Run())
    elif is_going_back:
        print("   takes the class back")
        await window.player.until(lambda: desk.host.session is not left, "the class has gone back")
        await _enter(user, desk, school, asked)
    elif is_announced:
        _check_way_in(user, school, asked, later, is_announced=True)
        await _enter(user, desk, school, later)
    else:
        await window.player.until(lambda: desk.host.world.seat_count >= 40, "there is room for a class")
        if school is not None:
            _check_way_in(user, school, asked, later, is_announced=False)
        is_same = asked.id == desk.host.session.tag.id
        await _enter(user, desk, school, asked if is_same else asked.copy(is_link_unknown=True))
    user.note_passed(asked)


@act(lambda user: has_window(user) and user.window.desk, weight=1.5)
async def stop_hosting(user):
    window = user.window
    desk = window.desk
    await desk.client.aclose()
    await window.app.run_command("run.serve")
    await window.expect("A class")
    await window.player.press("x")
    await window.player.until(lambda: not any(worker.group == "serve" for worker in window.app.workers))
    window.desk = None
    window.has_had_company |= desk.run is not window.shown


# People and answers


async def _join(user, desk, name):
    code = (await desk.ask("GET", "/class/controls"))["code"]
    token = await desk.ask("POST", "/join", code=code, name=name, device=f"phone of {name}")
    desk.school.register.tokens[name] = token


async def _ask(desk, question):
    await desk.ask("PUT", "/class/question", ask=question.ask, answers=ANSWERS, is_poll=question.is_poll)
    desk.school.register.questions.append(question)
    desk.school.register.may_have_open_poll = question.is_poll


async def _collect_votes(user, desk, question):
    for name, token in desk.school.register.tokens.items():
        if not question.answers or user.dice.random() < 0.8:
            question.answers[name] = user.dice.randrange(len(ANSWERS))
            await desk.ask("POST", "/class/me/vote", token, answer=question.answers[name])


async def _quiz(user, desk):
    await _join(user, desk, user.name("Pupil"))
    await _ask(desk, question := Question(user.name("Quiz"), is_poll=False))
    await _collect_votes(user, desk, question)
    await desk.ask("POST", "/class/question/answer", right=0)
    if user.dice.random() < 0.5:
        await desk.ask("DELETE", "/class/question")


async def _count_hands(user, desk):
    await _ask(desk, question := Question(user.name("Hands"), is_poll=False))
    number = (await desk.ask("GET", "/class"))["question"]["number"]
    question.hands = {answer: user.dice.randint(1, 20) for answer in range(len(ANSWERS))}
    for answer, count in question.hands.items():
        await desk.ask("PUT", f"/class/questions/{number}/hands", answer=answer, count=count)


async def _mark(user):
    """Pay after other commands, so that the payments alone tell whether a run is behind."""
    await user.pay(user.desk.host.session, user.desk.run)


@act(has_desk, weight=1.5)
async def quiz(user):
    await _quiz(user, user.desk)
    await _mark(user)


@act(has_desk)
async def count_hands(user):
    await _count_hands(user, user.desk)


@act(has_members)
async def poll(user):
    desk = user.desk
    await _ask(desk, question := Question(user.name("Poll"), is_poll=True))
    await _collect_votes(user, desk, question)
    if user.dice.random() < 0.5:
        await desk.ask("DELETE", "/class/question")
        desk.school.register.may_have_open_poll = False


@act(has_desk, weight=0.5)
async def name_class(user):
    register = user.desk.school.register
    register.name = user.name("Form")
    await user.desk.ask("PATCH", "/class/controls", name=register.name)


@act(has_members, weight=0.7)
async def remove_student(user):
    desk = user.desk
    register = desk.school.register
    name = user.dice.choice([*register.tokens])
    node = (await desk.ask("GET", "/class/me", register.tokens.pop(name)))["node"]
    await desk.ask(
        *user.dice.choice([("DELETE", f"/class/participants/{node}"), ("POST", f"/class/participants/{node}/ban")])
    )
    register.removed.append(name)
    await _mark(user)


@act(has_members, weight=0.7)
async def see_student_leave(user):
    register = user.desk.school.register
    name = user.dice.choice([*register.tokens])
    await user.desk.ask("DELETE", "/class/me", register.tokens.pop(name))
    register.left.append(name)
    await _mark(user)


@act(lambda user: has_desk(user) and user.desk.school.register.left)
async def see_student_return(user):
    await _join(user, user.desk, user.desk.school.register.left.pop(0))
    await _mark(user)


# The class in other runs


async def _follow(user, *, may_go_back=False):
    """Note where a button has taken the class. Only one that turns it back may cost it payments."""
    desk = user.desk
    register = desk.school.register
    plan = (await desk.ask("GET", "/class"))["plan"]
    register.plan_position = plan and plan["position"]
    run = user.diary.recognise(desk.host.session)
    if not (may_go_back or run.is_lesson):
        _check_latest(user, desk.school, run)
    await _note_run(user, desk, run)
    await user.pay(desk.host.session, run)


@act(has_desk, weight=0.7)
async def begin_plan(user):
    await user.desk.ask("PUT", "/class/plan", name="period.toml", text=PLAN)
    await _follow(user)


@act(has_plan)
async def jump_in_plan(user):
    await user.desk.ask("PUT", "/class/plan/position", position=user.dice.randrange(4))
    await _follow(user)


@act(has_plan)
async def press_next(user):
    desk = user.desk
    await desk.ask("DELETE", "/class/question")
    if button := (await desk.ask("GET", "/class"))["next"]:
        await desk.ask("POST", "/class/next", key=button["key"], solves=True)
    await _follow(user)


@act(has_plan)
async def press_back(user):
    await user.desk.ask("POST", "/class/back")
    await _follow(user)


@act(has_desk, weight=0.7)
async def start_class_lesson(user):
    await user.desk.ask("PUT", "/class/lesson", name=LESSON)
    await _follow(user)


@act(is_in_lesson)
async def retry_class_step(user):
    desk = user.desk
    guide = (await desk.ask("GET", "/class"))["guide"]
    if guide["step_form"] and not guide["can_retry"]:
        await desk.ask("POST", "/class/lesson/action", values={"node": "1"})
        await _mark(user)
    if (await desk.ask("GET", "/class"))["guide"]["can_retry"]:
        await desk.ask("DELETE", "/class/lesson/action")
    await _follow(user)


@act(is_in_lesson, weight=2)
async def end_class_lesson(user):
    await user.desk.ask("DELETE", "/class/lesson")
    await _follow(user)


@act(is_in_own_network, weight=0.7)
async def turn_class_back(user):
    desk = user.desk
    await _mark(user)
    await _mark(user)
    present = desk.run
    await desk.ask("POST", "/class/past", span="3s")
    assert list_shown_payments(desk.host.session) == present.payments[:-1], "the class has gone back to another moment"
    await _follow(user, may_go_back=True)
    if user.dice.random() < 0.5 or not user.performed["turn_class_back"]:
        await user.check()
        await desk.ask("DELETE", "/class/past")
        assert list_shown_payments(desk.host.session) == present.payments, "undoing has led to another network"
        await _follow(user, may_go_back=True)


@act(is_in_own_network, weight=0.5)
async def revert_class(user):
    desk = user.desk
    snapshot = await desk.call("evm_snapshot")
    payments = [*desk.run.payments]
    await _mark(user)
    await desk.call("evm_revert", snapshot)
    assert list_shown_payments(desk.host.session) == payments, "the class has gone back to another moment"
    await _follow(user, may_go_back=True)


@act(is_in_own_network, weight=0.3)
async def reset_class(user):
    await user.desk.call("anvil_reset")
    await _follow(user, may_go_back=True)


@act(has_desk, weight=0.3)
async def begin_another_class(user):
    desk = user.desk
    desk.token = await desk.ask("POST", "/class", name="")
    await _enter(user, desk, None, Run())


@act(lambda user: has_desk(user) and user.count_programs() == 1, weight=0.5)
async def delete_class(user):
    desk = user.desk
    saves = user.shelf.read_saves()
    desk.token = await desk.ask("DELETE", "/class", id=desk.school.id)
    user.diary.delete_class(desk.school, saves)
    user.diary.last = []
    await _enter(user, desk, None, Run())
