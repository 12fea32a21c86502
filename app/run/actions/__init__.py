"""The language of actions, such as ``pay 5 to Ana``, which lessons, ``tell`` and the server share."""
