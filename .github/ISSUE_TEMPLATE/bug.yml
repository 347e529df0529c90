name: Bug
description: Something does not work as it should
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        A weakness that somebody could abuse against other players or a server does not belong
        here: SECURITY.md says how to report it in private.
  - type: textarea
    id: happened
    attributes:
      label: What happened
      description: What you did, what you saw, and what you expected instead.
    validations:
      required: true
  - type: textarea
    id: statistics
    attributes:
      label: Report
      description: >-
        Tap "Copy details", which is on a page that fails to connect, and in the menu of
        a game. The report lists the page's last events, and the
        first WARN line often names the cause; "Read a report" in docs/TROUBLESHOOTING.md explains the
        lines. It has the names and ids of the players, which you may replace, but no invitation
        and no player's IP address.
      render: text
  - type: input
    id: browsers
    attributes:
      label: Browsers and systems
      description: Of each player involved, as far as you know.
      placeholder: Firefox 140 on Android 15, Chrome 150 on Windows 11
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The commit, or what `seesaw-server --version` prints.
  - type: textarea
    id: seed
    attributes:
      label: A seed, if you have one
      description: >-
        For a bug in the game's logic: the seed that `cargo xtask sim` reports, which replays it.
