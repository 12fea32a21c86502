"""The dialogs in which the user makes, unlocks and uses a wallet, from any screen."""
