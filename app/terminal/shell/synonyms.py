"""What people call the entries of the menu, by title. Word forms and typos need no mention (``app/base/search.py``).

Where entries share a word, the one that names it earlier comes first.
"""

from typing import Final

FULL_BLOCKS: Final = (
    "full blocks, fill the blocks, blocks are full, high fees, rising fees, stuck, stuck payment, stuck transaction, "
    "get stuck, payment is stuck"
)
SYNONYMS: Final = {
    # The clock and the run
    "Pause / play": "pause, play, stop, resume, continue, freeze, unpause, start, halt, stop the clock, stop time",
    "Step back": "rewind, past, go back, previous event, undo",
    "Step": "next event, advance, forward, tick",
    "Slower": "slow motion, slow, too fast, decelerate, decrease speed",
    "Faster": "fast forward, fast, hurry, skip ahead, too slow, quicker, increase speed, make faster",
    "Go to now": "live, present, latest, catch up, now",
    "Go to the start": "beginning, first moment, genesis",
    "Go to a moment": "go back, go back in time, timeline, time travel, seek, jump to time, forks, reorgs",
    "Next caption": "slide, slide show, clicker, page down",
    "Bookmark": "mark, favourite, favorite, pin, caption, write a caption, annotate, note, new slide",
    "Captions": "slides, list of slides, outline, edit a caption, delete a caption, present from, talk, lecture",
    "Copy this moment": "share, link, url, permalink, share the run, send to a friend",
    "Branch here": "what if, alternative, clone, duplicate, undo, fork the run",
    "Undo this payment": "undo, reverse, refund, mistake, wrong recipient, unsend",
    "Futures": "branches, tree, other run, switch branch, race, redo",
    "A hundred futures": "monte carlo, probability, odds, chance, predict, forecast",
    "What if…": "change settings, parameters, interval, block time, block size, change the latency, number of nodes",
    "Try another consensus": "protocol, algorithm, switch consensus, change consensus, switch protocol, "
    "change protocol, race, pow, pos",
    "Save the run": "save, keep, store, snapshot, save file, checkpoint",
    "Export the run": "export, download, handout, gif, animation, video, film, print, pdf, powerpoint, asciinema",
    "Replay or open a run": "open, load, replay, scenario, saves, saved runs, open file, recording, watch again, "
    "examples, demo, recent, import run, restore run, rename run, delete run",
    "Make this my network": "adopt, take over, continue this save, go on from here",
    "Back to my network": "home, leave the lesson, exit the lesson, quit the lesson, sandbox",
    "Let others join": "class, classroom, students, invite, host, serve, server, multiplayer, phones, teach, "
    "join code, api, share",
    "New run": "reset, restart, start over, new game, new network, new simulation, parameters, configure, more nodes, "
    "add node, block time, block size, difficulty, random seed, private, company, consortium, settings",
    # Pages
    "Network": "map, nodes, peers, topology, gossip, world, p2p",
    "Chain": "blocks, blockchain, explorer, block explorer, ledger, etherscan, height, merkle tree",
    "Wallet": "balance, history, accounts, transactions, payments, funds, activity, money, coins, metamask",
    "Mempool": "pending, fees, unconfirmed, gas price, queue, txpool, transaction pool, waiting, congestion",
    "Contracts": "smart contract, deploy, token, nft, erc20, erc721, dapp, defi, evm, call, swap, mint, dao, cost, "
    "price, gas",
    "Lab": "experiments, laboratory, research, sweep, measure",
    "Analytics": "statistics, stats, charts, graphs, metrics, dashboard, tps, throughput, performance, health, report, "
    "transactions per second",
    "Portfolio": "token rating, rating, sentiment, efficient frontier, holdings, invest",
    "Consensus": "validators, votes, leader, finality, proposer, quorum, election, stake, delegate",
    "Find": "search, look up, txid, tx, locate, transaction hash, go to block, prove, proof, verify",
    "Permissions": "access, rights, roles, members, whitelist, allowlist, acl, private, company, consortium",
    "How long to wait": "confirmations, safe, risk, final, shop, merchant, trust, wait",
    "Attack": "hack, 51, double spend, cheat, steal, fraud, exploit, attacker, majority, malicious",
    "Real Bitcoin data": "bitcoin, btc, mainnet, inspect, decode, hex, raw, ethereum, utxo, script, taproot, segwit, "
    "esplora",
    "Playgrounds": "hash, sha256, calculator, cryptography, by hand, try out",
    "Lessons": "learn, course, homework, quiz, exam, exercise, assignment, tutorial, hint, study, practice, "
    "curriculum, progress, test, hand in, grades",
    "Notes for the teacher": "teacher, lesson plan, answers, solutions, instructor, speaker notes",
    "Events": "log, journal",
    "Rich list": "richest, top holders, whales, leaderboard, all balances",
    "Stale blocks": "orphans, uncles, ommers",
    "Light client": "spv",
    # Acting on the run
    "Send coins": "send, pay, transfer, payment, make a payment, new transaction, send money, withdraw, spend, give, "
    "send a token, send tokens, transfer tokens",
    "Mine now": "mine, make a block, new block, next block, create a block, propose, produce a block",
    "Mine into my wallet": "earn, reward, mine, earn coins, start mining, become a miner, mine for myself, payout",
    "Stop mining": "stop earning, end mining",
    "Cut, stop, slow down": "fault, partition, split, split the network, outage, failure, break, crash, offline, "
    "disconnect, latency, delay, lag, kill a node, stop a node, turn off, packet loss, chaos, isolate, region, "
    "internet",
    "Heal the network": "heal, repair, fix, reconnect, rejoin, online, end the fault",
    "Why?": "explain, reason, meaning, info",
    "Copy": "clipboard, yank, copy address, copy hash",
    "Follow the payment": "track, status, where is my payment, watch, journey, receipt, arrived",
    "Tamper": "forge, falsify, edit a block, modify, manipulate, corrupt",
    "Proof": "merkle proof, inclusion",
    "Compare": "benchmark, compare protocols, versus, vs, comparison, which is best, choose, company",
    "Save the table": "csv, excel, spreadsheet, export data",
    "Save the comparison": "export table, excel, spreadsheet",
    # The program
    "Take the tour": "tour, intro, introduction, get started, walkthrough, tutorial, welcome, onboarding, "
    "where to begin, beginner, first steps, guide, show me around",
    "Glossary": "dictionary, definition, define, terms, vocabulary, jargon, mean, word",
    "Help": "shortcuts, keys, keybindings, hotkeys, keyboard, controls, cheat sheet, legend",
    "Manual": "docs, documentation, readme, faq, handbook, instructions, reference, about, guide, rpc, command line",
    "Theme": "settings, preferences, options, config, colours, colors, dark, light, dark mode, light mode, "
    "appearance, contrast, accessibility",
    "Presenter mode": "projector, beamer, presentation, fullscreen, lecture, slides, hide secrets, settings",
    "Save a picture": "screenshot, image, capture, photo, print, png, svg, export",
    "Quit": "exit, close, leave, bye, close the program, end",
    # The wallet
    "Make a wallet": "create wallet, new wallet, sign up, register, set up, generate key, new key, key pair, seed, "
    "secret phrase",
    "Restore a wallet": "seed, seed phrase, mnemonic, recover, recovery phrase, import, import wallet, restore, "
    "12 words, twelve words, 24 words, forgot password, lost password, reset password, bip39",
    "Backup on paper": "back up, back up wallet, seed, show seed phrase, recovery phrase, mnemonic, write down words, "
    "reveal, paper wallet, private key, export wallet",
    "Copy the key file": "keystore, export key, private key, back up",
    "Restore from a key file": "import key, import keystore",
    "Change the password": "password, pin, passcode",
    "Auto-lock": "timeout, idle, security, settings",
    "Lock / unlock": "lock, unlock, log out, log in, sign out, sign in, lock wallet, unlock wallet",
    "Get coins": "faucet, buy, top up, free money, get money, fund, airdrop, test coins, add funds",
    "Request a payment": "receive, address, deposit, invoice, get paid, receive money, receive coins",
    "Show QR": "qr, qr code, scan",
    "Address book": "contacts, payees, recipients, friends",
    "Speed up": "bump, bump fee, rbf, replace by fee, stuck, stuck payment, stuck transaction, accelerate, boost, "
    "raise the fee, increase the fee, higher fee, change the fee, resend",
    "Cancel": "cancel payment, cancel transaction, abort, abort transaction, undo payment, take back, refund, reverse",
    "Pay several at once": "batch, bulk, multisend, payroll",
    "Pay later": "schedule, postpone, standing order",
    "Partially signed payment": "psbt, cosign",
    "Label": "note, memo, tag, comment",
    "Search history": "filter",
    "New account": "add account, create account, new address, watch only, watch address",
    "Next account": "switch account, change account",
    "New multisig account": "multisig, multisignature",
    "New time-locked account": "timelock, vesting",
    "Approvals": "allowance, revoke, revoke approval",
    "Sign a message": "sign, signature",
    "Verify a signed message": "verify signature, check signature",
    "Show the public key": "pubkey, xpub",
    "Delete this wallet": "remove wallet, wipe, erase",
    # Contracts
    "Call a contract": "call, call a function, use, interact, swap, approve, mint",
    "New contract": "solidity, vyper, compile, editor, write code, write a contract, create a contract, ide, remix, "
    "deploy",
    "Open a contract": "abi, artifact, import contract, load contract, upload, bytecode, foundry, hardhat, sol",
    "Edit a copy": "source, source code, edit contract",
    "Search the library": "templates, example contracts",
    "Debug": "debugger, trace, revert, step through, opcodes, breakpoint, stack, storage, failed",
    # What only a search finds
    "classroom": FULL_BLOCKS,
    "traffic 8/s": f"flood, {FULL_BLOCKS}",  # after the run in which it fills them
    "Lesson: Transaction fees": FULL_BLOCKS,
    "Glossary: Lost recovery phrase": "lose my words, lost my words, forgot my words, what if I lose my words, "
    "lose my recovery phrase, lose my seed phrase, lost my seed phrase, lose my key, lost my key, lose my wallet, "
    "I lost my seed phrase, I lost my recovery phrase, lost seed phrase, lost recovery phrase",
}
