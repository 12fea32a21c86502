"""Every way to app/run/destroying.py that reach.py finds, and the acts in which the user takes it.

If you have added a command, key, button or route that can destroy, give her an act for it, and enter that here.
"""

from typing import NamedTuple


class Unplayed(NamedTuple):
    reason: str


JUNCTIONS = {
    # Many ways meet in these, and none of them has a say in what happens from there. So only some are played.
    "server.host:SessionHost._note": "quiz count_hands poll name_class remove_student see_student_leave",
    "terminal.autosave:Autosave.write_changes": "pay adopt",
    "terminal.application:ChainroomApp.open_run": "start_network present continue_run go_back take_lesson",
    "run.saves.last_run:save_killed": "kill_server kill_window resume_class",
    "run.classes.migration:migrate": "import_save import_tab_archive",
    "course.saving:save_lesson": "retry_on_page take_lesson",
    "course.history:gather_attempt": "learn_in_two_tabs",
}

COMMANDS = {
    "__main__:main": "open_window",
    "cli.root:cli": "open_window",
    "cli.play:play": "play_save",
    "cli.run:run": "save_by_command",
    "cli.saves:delete_save": "delete_save_by_command delete_automatic_save_by_command",
    "cli.saves:export_save": "export_save export_class export_over_files",
    "cli.saves:import_save": "import_save import_over_save",
    "cli.serve:serve": "serve_new_class serve_latest_class resume_class serve_named_save stop_server",
    "cli.dev:dev": "develop",
    "cli.wallet.payments:send_coins": "pay_by_command",
    "cli.wallet.multisig:_send": Unplayed("It saves with SavedRun.go_on, as wallet send does"),
    "cli.wallet.payments:show_history": Unplayed("--csv --force uses write_file, as saves export does"),
    "cli.wallet.accounts:manage_wallets": "delete_wallet_by_command",
    "cli.lesson:start_lesson": "resume_lesson_by_command",
    "cli.lesson:write_scorm": "write_over_lesson_file",
    "cli.lesson:assign_lesson": Unplayed("--force uses write_list, as lesson scorm does"),
    "cli.lesson:grade_homework": Unplayed("It replaces only its own results: see test_result_files.py"),
}

ROUTES = {
    "server.routes.lifecycle:begin_class": "begin_another_class",
    "server.routes.lifecycle:delete_class": "delete_class",
    "server.routes.stage:choose_plan": "begin_plan",
    "server.routes.stage:go_on": "press_next",
    "server.routes.stage:jump": "jump_in_plan",
    "server.routes.stage:step_back": "press_back",
    "server.routes.teacher:start_lesson": "start_class_lesson",
    "server.routes.teacher:end_lesson": "end_class_lesson",
    "server.routes.teacher:try_again": "retry_class_step",
    "server.routes.teacher:go_back": "turn_class_back",
    "server.routes.teacher:undo_going_back": "turn_class_back",
    "server.routes.teacher:get_class": "quiz",
    "server.rpc.anvil_methods[revert]": "develop revert_class",
    "server.rpc.anvil_methods[reset]": "develop reset_class",
    "server.rpc.anvil_methods[hardhat_reset]": "develop",
    "server.rpc.anvil_methods[rollback]": "develop",
    "server.rpc.anvil_methods[loadState]": "develop",
}

_UNDOING = Unplayed("In a lesson, it undoes a step by branching, as B does")
_MENU = Unplayed("The menu offers other protocols, as run.switch does")
_WHAT_IF = Unplayed("It replays the run as run.switch does")
_TURNING = Unplayed("It only turns to a caption")
KEYS = {
    "key app.quit": "quit_window",
    "key run.bookmark": "write_caption",
    "key run.captions": "edit_listed_caption",
    "key run.branch": "branch",
    "key run.futures": "go_to_future",
    "key thing.undo": "undo_payment",
    "key run.open": "continue_run",
    "key run.save": "save",
    "key run.serve": "let_others_join",
    "key run.switch": "try_protocol",
    "key app.menu": _MENU,
    "key app.palette": _MENU,
    "key app.help": _UNDOING,
    "key go.answer": _UNDOING,
    "key go.lesson": _UNDOING,
}

DIALOGS = {
    "terminal.timeline.new_run:NewRunScreen.on_unmount": _WHAT_IF,
    "terminal.timeline.nodes_and_plan:ask_node_change": _WHAT_IF,
    "terminal.application:ChainroomApp.on_mount": "open_window quit_window",
    "terminal.application:ChainroomApp.on_unmount": Unplayed("After a crash, it only adds a line to the journal"),
    "terminal.shell.run_screen:RunScreen.action_branch": "branch",
    "terminal.serve:ask_serve": "let_others_join",
    "terminal.serve:_invite[Go back]": "join_and_go_back",
    "terminal.serve:_invite[Stop]": "stop_hosting",
    "terminal.serve:_invite[Copy the link to my page]": Unplayed("It only copies"),
    "terminal.timeline.caption_dialog:ask_caption": "write_caption",
    "terminal.timeline.caption_dialog:_build_form[Remove]": "remove_caption",
    "terminal.timeline.caption_dialog:_build_form[Add another]": Unplayed("It saves as the dialog's main button does"),
    "terminal.exporting.dialog:ExportDialog.__init__": "export_open_run",
    "terminal.timeline.caption_list:ask_captions": "edit_listed_caption",
    "terminal.timeline.caption_list:CaptionList.__init__[Edit]": "edit_listed_caption",
    "terminal.timeline.caption_list:CaptionList.__init__[Delete]": "delete_listed_caption",
    "terminal.timeline.caption_list:CaptionList.__init__[Export]": Unplayed("It opens the dialog of run.export"),
    "terminal.timeline.caption_list:CaptionList.__init__[Go to]": _TURNING,
    "terminal.timeline.caption_list:CaptionList.__init__[Present]": _TURNING,
    "terminal.timeline.saved_runs:ask_save": "save save_again",
    "terminal.timeline.run_list:ask_open": "continue_run",
    "terminal.timeline.run_list:ask_future": "go_to_future",
    "terminal.timeline.run_list:OpenDialog.__init__[Open]": "continue_run take_class_back keep_later_network",
    "terminal.timeline.run_list:OpenDialog.__init__[Replay]": "continue_run",
    "terminal.timeline.run_list:OpenDialog.__init__[Present]": "present",
    "terminal.timeline.run_list:OpenDialog.__init__[Rename]": "rename_save rename_run",
    "terminal.timeline.run_list:OpenDialog.__init__[Delete]": "delete_save delete_run",
    "terminal.timeline.run_list:OpenDialog._ask_to_delete[instead]": "delete_run",
    "terminal.timeline.run_list:OpenDialog._ask_to_delete[Delete both]": Unplayed("She deletes them one at a time"),
    "terminal.timeline.run_list:OpenDialog.__init__[Compare]": Unplayed("It can lead to the other future, as Open can"),
    "terminal.timeline.undo:undo_selected": "undo_payment",
    "terminal.timeline.switching:ask_protocol": "try_protocol",
    "terminal.navigation:NavigableProgram.action_menu": _MENU,
    "terminal.navigation:NavigableProgram.action_command_palette": _MENU,
    "terminal.timeline.guide:TourGuide.begin": Unplayed("The tour saves and switches as ask_save and ask_protocol do"),
    "terminal.timeline.guide:TourGuide.handle_key": Unplayed("It is the tour"),
    "terminal.course.whole_screen:LessonScreen.action_help": _UNDOING,
    "terminal.course.set_list:go_on_in_exam": Unplayed("She hands in no homework"),
    "terminal.wallet_dialogs.manage:delete_wallet": Unplayed("It uses erase_wallet, as the command does"),
}

_LEAVING = Unplayed("It needs a browser, and ends the program as ctrl+q does")
PAGES = {
    "tab.main:restore": "import_tab_archive",
    "tab.main:save": "export_archive",
    "tab.main:back_up": "export_archive",
    "tab.main:open_class": Unplayed("It builds the Classroom that serve builds, in a folder of its own"),
    "tab.main:give_up": _LEAVING,
    "tab.main:open_page": _LEAVING,
    "tab.main:open_set": _LEAVING,
    "tab.main:open_program": _LEAVING,
    "tab.page:PageHost.keep_going": Unplayed("It is taken for a way because of self.run.go_on, which is no SavedRun's"),
    "web.web_lesson:WebLesson.on_continue": Unplayed("The same mistake"),
    "web.web_lesson:WebLesson.act": "retry_on_page",
    "web.web_lesson:WebLesson.tick": "retry_on_page",
}

WAYS = JUNCTIONS | COMMANDS | ROUTES | KEYS | DIALOGS | PAGES

UNPLAYED_CALLS = {
    "cli.lesson_results:write_outputs": "She grades no homework",
    "run.csv_export:write_csv": "She exports no history of payments",
    "terminal.course.set_list:_hand_in": "She hands in no homework",
    "views.wallet.wallet:Wallets.delete_wallet": "She deletes wallets on the command line",
}
"""The functions that call the module, but not in the short week."""
