//! The English strings, by name. An entry has one of these forms:
//!
//! | form | meaning |
//! | --- | --- |
//! | `key: "…"` | one string |
//! | `key: {"…", "…"}` | a heading and a sentence, as a [`seesaw_catalogue::Passage`] |
//! | `key: ["…", "…"]` | a list |
//! | `key { one: "…", other: "…", }` | a group: a list whose strings are read as `words.one()` and `words.other()` |
//!
//! Each other language is a file with the same keys in the same order, such as `static/es.txt`. There, each string of a
//! passage, a list or a group has a line of its own that repeats the key.

/// Extends [`seesaw_catalogue::catalogue!`] with groups. A group is declared as a list, and each of its strings gets a
/// method.
macro_rules! catalogue_with_groups {
    (
        $(#[$about:meta])* $Words:ident
        $($part:ident {
            $($(#[$doc:meta])* $key:ident $(: $text:tt)? $({ $($name:ident: $string:literal,)+ })?,)*
        })+
    ) => {
        seesaw_catalogue::catalogue! {
            $(#[$about])* $Words
            $($part { $($(#[$doc])* $key: $($text)? $([$($string),+])?,)* })+
        }

        impl $Words {
            $($($(group_methods!($key, 0, $($name)+);)?)*)+
        }
    };
}

/// Defines a method for each name, which returns the string of the list `$key` at `$index`, `$index + 1` and so on.
macro_rules! group_methods {
    ($key:ident, $index:expr,) => {};
    ($key:ident, $index:expr, $name:ident $($rest:ident)*) => {
        pub(crate) fn $name(&self) -> &'static str {
            self.$key()[$index]
        }

        group_methods!($key, $index + 1, $($rest)*);
    };
}

catalogue_with_groups! {
    /// All strings of one language. `{0}`, `{1}` and so on are placeholders for values that
    /// [`fill`](super::fill) puts there; the comment of a string says which.
    Words
    // The first part of the app's code has these strings.
    before_a_game {
        /// The game’s name.
        title: "Seesaw",
        /// The game in one line. This hint and others that name keys have a second version for “One key”.
        tagline: ["Hit ← and → as fast as you can. In balance.", "Hit Space as fast as you can."],
        /// In its place while a control of the landing page takes the arrow keys.
        leave_the_form: ["To race the bots, hit Esc, then ← and →.", "To race the bots, hit Esc, then Space twice."],
        /// On the landing page after a first press; 0 is the other arrow.
        now_hit: ["Now hit {0} to race the bots.", "Hit Space again for {0}, and race the bots."],
        /// A link for screen readers, which keep the arrow keys of the landing page for themselves.
        race_the_bots: "Race the bots",
        /// For screen readers, which each key silences.
        sounds_mark_rounds: "Sounds mark the start and the end of a round. You can turn them on in the menu.",
        /// After several presses on one side alone; 0 is the other arrow.
        score_stays_zero: "Score 0: the smaller side counts. Hit {0}",
        /// 0 is the best score that this person has made.
        your_best: "Your best: {0}",
        left: "Left",
        right: "Right",
        /// `{0}`: a number.
        world: "The world has pressed {0} times",
        world_once: "The world has pressed once",
        /// The alternative text of the picture.
        seesaw: "Seesaw",
        your_name: "Your name",
        name_needed: "Please enter a name with visible characters.",
        link_is_no_name: "This is a link, and it leads to no game from here. Enter your name.",
        previous_character: "Previous character",
        next_character: "Next character",
        /// The symbol of each colour.
        symbols: [
            "Circle", "Triangle", "Square", "Diamond", "Star", "Plus", "Heart", "Wedge", "Hexagon",
            "Moon", "Cross", "Pentagon",
        ],
        start_a_game: "Start a game",
        code_or_link: "Code or link",
        /// Shown in the empty field for a code.
        code_to_join: "Code or link, to join friends",
        no_code: "Enter the six characters that the host sees, or paste the whole link.",
        other_code: "Enter another code",
        how_to_play: "How to play",
        /// The first of the rules.
        how_to_start {
            start_with_server:
                "Start a game, and tell your friends its code or send them its link. No account, nothing to install.",
            start_without_server:
                "Race the bots, or choose “Two players” for a duel on this device. No account, nothing to install.",
        },
        how_to_score: [
            "You have a few seconds to hit ←\u{a0}and\u{a0}→. Your score is the smaller of your two counts.",
            "You have a few seconds to hit Space, which presses the two sides in turn. Your score is the smaller of \
             your two counts.",
        ],
        how_to_win: "Everybody fills the pot. The best score takes it as points, and the most points win.",
        /// The game in one line, on a page that takes no presses.
        what_follows: [
            "Once it starts, hit ← and → as fast as you can. In balance.",
            "Once it starts, hit Space as fast as you can.",
        ],
        join_the_game: "Join the game",
        join: "Join",
        /// In its place, if this browser has a player in the game.
        join_as_another: "Join as another player",
        /// The same for a person who has already typed the name `{0}`.
        join_as: "Join as {0}",
        /// Said to somebody who opens a game that another tab of this browser is in.
        in_another_tab: "This game is open in another tab. If you continue here, that tab stops playing.",
        /// The same if the other tab hosts the lobby.
        hosted_in_another_tab: "This game is open in another tab. Join as another player to play in both tabs.",
        /// The same if the other tab has not answered.
        played_before: "You have played in this game before.",
        /// Said to somebody who wanted to continue, when the other tab does not answer.
        other_tab_closed: "The other tab has been closed. Join as a new player.",
        /// The button that goes on as the player of the other tab, if the browser has not stored that player’s name.
        continue_here: "Continue here as the same player",
        /// The same with the name, which is `{0}`.
        continue_as: "Continue here as {0}",
        /// The same for one of several players, whose tab is open.
        move_here: "Move {0} to this tab",
        start_a_new_game: "Start a new game",
        connecting: "Connecting",
        /// Shown while the second part of the app's code is loaded.
        loading_game: "Loading the game…",
        /// The link that starts a practice.
        practise: "Practise",
        /// The link to a duel at one device.
        two_players: "Two players",
        /// The link to the lab.
        how_it_works: "How it works",
        /// The name of a big screen.
        tv: "TV",
        tv_sentence: "This screen shows the game, and everybody plays on a phone.",
        /// The button that shows a new game on this screen, for players who come with their phones.
        start_on_tv: "Start on a TV",
        tv_has_game: "Has the game begun?",
        show_the_game: "Show it",
        /// The key that removes the last character of a code.
        delete: "Delete",
        try_again: "Try again",
        /// The button of a removed player.
        ask_to_return: "Ask to join again",
        reload: "Reload",
        go_back: "Back",
        /// Said when the server has a newer version of the page.
        newer_version: "A newer version of the game is ready.",
        /// Said after the app has crashed.
        broken: "Something broke. Reload the page to come back as the same player, with your points.",
        sounds: "Sounds",
        /// The button that lets these keys count like ← and →.
        extra_keys: "Keys A and D, gamepad",
        statistics: "Statistics",
        close: "Close",
        menu: "Menu",
        wrong_link: {
            "This link doesn’t lead to a game",
            "It may be mistyped, or a part of it may be missing. Ask for it again, or start a game yourself."
        },
        /// The site names no signalling server. The landing page shows the heading too.
        no_server: {
            "Playing with friends online needs a server",
            "This site has no game server. You can race the bots here, or play a duel with two players on this \
             device."
        },
        /// The second part of the app's code can't be loaded.
        not_loaded: {
            "The game could not be loaded",
            "Your network may be down, or there is a newer version of the game. Reload the page to go on."
        },
        /// The module of “How it works” can't be loaded.
        lab_not_loaded: {
            "“How it works” could not be loaded",
            "This page needs a network the first time that you open it."
        },
        /// A suggested name is one of these and one of `animals`. Any two of them together must stay
        /// within the bound of a name.
        adjectives: [
            "Brave", "Brisk", "Calm", "Clever", "Daring", "Eager", "Gentle", "Happy", "Jolly", "Lucky",
            "Merry", "Nimble", "Proud", "Quick", "Sunny", "Swift",
        ],
        animals: [
            "Badger", "Beaver", "Dolphin", "Falcon", "Gecko", "Heron", "Ibex", "Jackdaw", "Koala",
            "Lynx", "Marten", "Otter", "Panda", "Robin", "Stoat", "Weasel",
        ],
        /// A suggested name; 0 is one of `adjectives`, 1 one of `animals`.
        suggested_name: "{0} {1}",
        cancel: "Cancel",
        smaller_counts: "Your score is the smaller of your two counts.",
    }
    // The second part has these. Only its functions may call their methods.
    in_a_game {
        reaching_server: "Reaching the server…",
        finding_host: "Looking for the host…",
        /// Said to somebody who has knocked.
        host_decides: "Waiting for the host to let you in…",
        /// Below it, while the host is in a round.
        round_runs: "A round is running. The host is asked as soon as it is over.",
        /// Below it, while a TV waits for the player 0.
        awaiting_decider: "{0} is asked as soon as they are back.",
        /// Below it, for somebody who has the link.
        asked_after_removal: "A player of this browser was removed, so the host is asked.",
        /// The button that lets one key, such as an accessibility switch, press the two sides in turn.
        one_key: "One key: Space or Enter hits both sides in turn",
        /// 0 is a name.
        forget_scores: "Forget the scores of {0}",
        forgetting_hint: "This device forgets the best score, the best round and the last scores of this name.",
        /// The button that confirms it.
        forget: "Forget",
        /// The heading of a group in the menu, as are the next two.
        this_device: "This device",
        about_you: "You",
        language: "Language",
        checking_tab: "Looking for your place in the game…",
        /// On the landing page, while a game that this browser has played in goes on.
        back_to_game: "Back to your game",
        lobby: "Lobby",
        /// For screen readers. Orca does not switch by itself if its last key has read the page.
        use_focus_mode: "If the arrow keys read text during a round, switch to focus mode.",
        invite: "Invite",
        invite_friends: "Invite friends",
        /// Above the code on a big screen; 0 is the site’s address.
        go_and_type: "Go to {0} and type",
        /// 0 is a name.
        knocks: "{0} wants to join",
        /// The same from a browser whose player was removed.
        knocks_after_removal: "{0} was removed and wants to join again",
        /// The same if the removed player had another name, which is 1.
        knocks_under_another_name: "{0} was removed as {1} and wants to join again",
        let_in: "Let in",
        not_now: "Not now",
        who_may_join: "Who may join",
        /// The host’s choices below that heading.
        admissions {
            admit_everybody: "Everybody with the link or the code",
            ask_about_code: "Everybody with the link. Ask me about the code",
            admit_nobody: "Nobody new",
        },
        link_to_this_game: "Link to this game",
        copy_link: "Copy link",
        link_copied: "Link copied",
        selected: "Selected. Copy it with your browser’s Copy command",
        /// The button that opens the system’s share sheet.
        send: "Send…",
        /// The button that shows the game on a big screen.
        show_on_tv: "Show on a TV",
        /// Above the QR code on a big screen.
        scan: "Scan to play",
        qr_code: "QR code of the link",
        /// 0 is the site’s address.
        share_sentence: "Friends type the code at {0}, or open the link.",
        local_hint: "This address works on this computer only. To invite others, open the page at this \
            computer’s network address.",
        /// 0 is the site’s address.
        share_in_network: "Friends in the same network type the code at {0}, or open the link.",
        /// These two stand beside a link.
        this_computer_only: "This computer only",
        same_network_only: "Same network only",
        players: "Players",
        you: "you",
        host: "host",
        watching: "watching",
        away: "away",
        slow_connection: "slow connection",
        change_profile: "Change name and character",
        save: "Save",
        watch_instead: "Watch instead of playing",
        rounds: "Rounds",
        seconds: "Seconds",
        start: "Start now",
        /// The same for the stand-in of a host who is away; 0 is that host.
        start_without: "Start without {0}",
        /// Above that stand-in's choice of other rules.
        starts_without: "The match would start without {0}.",
        play_with_friends: "Play with friends",
        /// Offered to a host who waits alone.
        bots_meanwhile: "Play against bots meanwhile",
        back_to_lobby: "Back to the lobby",
        /// The name of a bot; 0 is one of `animals`.
        bot_name: "Bot {0}",
        /// The heading of a duel before it starts.
        duel_start: "Both hit left and right to start",
        /// The keys of the first player of a duel.
        letter_keys: "Keys A and D",
        /// Those of the second player.
        own_keys: ["Keys ← and →", "Space"],
        waiting_for_player: "Waiting for another player",
        leave: "Leave",
        /// Asked of a player who leaves a match.
        leave_the_match: "Leave the match?",
        stay: "Stay",
        /// Asked of the host. The next two strings are the answers.
        end_the_match: "End the match for everybody?",
        play_on: "Play on",
        end_it: "End it",
        /// Asked of the host; 0 is a name.
        remove_the_player {
            remove_player: "Remove {0} from the game?",
            remove_scored_player: "Remove {0} from the game? All rounds are rescored without them.",
        },
        replace_the_link: "Replace the link for good?",
        replace_it: "Replace it",
        removal_hint: "To keep this player out, replace the link too.",
        /// The button that confirms the removal.
        remove_now: "Remove",
        remove_and_replace: "Remove and replace the link",
        /// The settings of a match of one round; 1 is a number of seconds.
        one_round: "1 round of {1} seconds",
        /// The settings of a match; 0 is a number of rounds, 1 of seconds.
        several_rounds: "{0} rounds of {1} seconds",
        countdown: "Countdown",
        time_left: "Time left",
        scores: "Scores",
        pot: "Pot",
        counting: "Counting…",
        you_watch: "You are watching this round and play in the next one",
        you_watch_the_last: "You are watching the last round and play in the next match",
        you_chose_to_watch: "You are watching. After the round you can choose to play",
        /// 0 is a round, 1 how many there are.
        round_of: "Round {0} of {1}",
        /// In place of that, in a match of one round; 0 is a number.
        single_round: "{0}-second race",
        /// In the title of the tab; 0 is a number.
        round_starts_in: "The round starts in {0}",
        results: "Results",
        all_scores: "All scores",
        /// 0 is a round.
        points_after: "Points after round {0}",
        /// 0 is a round.
        score_in_round: "Score in round {0}",
        /// 0 is a score.
        score_of: "Score {0}",
        /// 0 is a score.
        your_score: "You scored {0}",
        /// 0 and 1 are the teams’ scores in a round, the better one first.
        average_scores: "Average score {0} to {1}",
        /// Above the sums of two teams; 0 is a round.
        match_after: "Match after round {0}",
        number_of_points {
            points_singular: "{0} point",
            points_plural: "{0} points",
        },
        /// 0 is a player or a team, 1 its lead in the match.
        leads_by: "{0} leads by {1}",
        /// 0 is the lead.
        you_lead_by {
            own_lead: "You lead by {0}",
            own_teams_lead: "Your team leads by {0}",
        },
        /// 0 is the leader, 1 a number of points.
        you_need: "You need {1} points to pass {0}",
        /// In its place under the Party rules; 0 is the leader, 1 one of `number_of_points`.
        you_trail: "You are {1} behind {0}",
        /// 0 is the lead of the other team.
        your_team_trails: "Your team must make up {0}",
        /// The goal of a player who can’t take the lead any more.
        win_round {
            win_next_round: "Win the next round",
            win_last_round: "Win the last round",
        },
        /// The goal of a player who is too slow to win a round; 0 is the player’s score.
        beat_score: "Beat your score of {0}",
        /// 0 are the names of those who share the lead.
        are_level: "{0} are level",
        /// In its place while all have nothing.
        nobody_has_scored: "Nobody has scored yet",
        rounds_to_go {
            one_round_to_go: "One round to go",
            several_rounds_to_go: "{0} rounds to go",
        },
        /// 0 is `final_rule`.
        final_is_next: "Next is the final. {0}",
        player: "Player",
        score: "Score",
        points: "Points",
        /// The heading of each player’s part of a round’s pot. It is a noun.
        share: "Share",
        /// The heading of the points in the match so far.
        total_points: "Total points",
        /// The heading of the sum of a player’s scores in the match.
        total_score: "Total score",
        place: "Place",
        /// 0 is a round.
        nobody_wins_round: "Nobody wins round {0}",
        /// 0 is a name, 1 a round.
        one_wins_round: "{0} wins round {1}",
        /// 0 are names.
        several_win_round: "{0} win round {1}",
        /// The heading after a challenge; 0 is a name.
        one_wins: "{0} wins",
        /// The result of a lone player; 0 are names.
        draw_with: "A draw with {0}",
        /// Before the sums of all players’ presses.
        everybody: "Together",
        /// 0 and 1 are the sums of ← and →, and 2 is the pot.
        sums_make_pot: "Together ←\u{202f}{0} and →\u{202f}{1}. The smaller sum is the pot: {2}.",
        /// The pot of a final, in short.
        double_pot: "Double pot: {0}",
        /// As `sums_make_pot`, in a final; 3 is the number of an earlier round.
        sums_make_final_pot {
            final_doubles_sum: "Together ←\u{202f}{0} and →\u{202f}{1}. The final doubles the smaller sum: {2}.",
            final_doubles_earlier_pot:
                "Together ←\u{202f}{0} and →\u{202f}{1}. The final doubles the larger pot from round {3}, which makes {2}.",
        },
        /// The same in a twisted round.
        twist_takes_earlier_pot:
            "Together ←\u{202f}{0} and →\u{202f}{1}. With a twist, the larger pot of round {3} counts: {2}.",
        /// The same in short; 0 is the number of the earlier round, 1 its pot.
        for_earlier_pot: "For the pot of round {0}: {1}",
        /// Why a player won; 0 is the balanced count, 1 the count of ←, 2 of →, 3 the pot.
        one_takes_pot: "A score of {0} (←\u{202f}{1},\u{a0}→\u{202f}{2}) takes the pot of {3} as points.",
        /// Why several players won; 0 is the balanced count, 1 the pot.
        each_takes_pot: "Each has a score of {0} and the same lean. Each takes the whole pot of {1}.",
        /// 0 is the pot.
        nobody_takes_pot: "It takes both ← and → to score. The pot of {0} goes to nobody.",
        /// Why the second did not win with as many balanced presses; 0 is its name.
        as_many: "{0} has the same score, but leans more to one side.",
        /// Said if somebody was cut off at the end of the round; 0 is a number.
        late: "A player was cut off for a while, so {0} of the presses arrived late.",
        /// Said of a player whose page has said two different things; 0 is its name.
        contradicted: "The presses of {0} don’t count: that player’s browser sent contradictory numbers.",
        /// Beside a final result; 0 is a list of names.
        presses_missing: "The last presses of {0} are missing.",
        /// Said when a final result has changed; 0 says who wins which round, and 1 is a number.
        corrected_round: "Corrected: {0}, and the pot is {1}.",
        /// The same for teams, or for several rounds.
        corrected_scores: "The scores were corrected.",
        course_of_round: "Score, second by second",
        course_of_match: "Points, round by round",
        /// A mark on the time axis; 0 is a number of seconds.
        after_seconds: "{0} s",
        fastest: "Most presses a second",
        /// The same at a pace that hands rarely reach. It is a hint, and accuses nobody.
        faster_than_hands: "Most presses a second, and more than hands usually make",
        /// The number is the pace of a player whose presses were as regular as those of a program. It is a hint.
        mechanical: "Presses a second, as regular as a machine’s",
        most_even: "Most even player",
        new_best: "New personal best",
        /// 0 is how much more it takes to beat the best score.
        to_beat_best: "{0} more beats your best",
        first_score: "Your first score. Now beat it!",
        best_matched: "You matched your best",
        /// The heading above a score of 0.
        takes_both_sides: "It takes both sides",
        /// 0 is the best score before a new one.
        best_before: "Old best: {0}",
        /// Below a number.
        pace: "presses a second",
        /// Below a number of presses without a partner; 0 is the arrow of their side.
        wasted {
            wasted_none: "presses wasted",
            wasted_on_side: "wasted on {0}",
        },
        last_scores: "your last scores",
        /// Below a number of presses.
        fastest_second: "in your fastest second",
        /// The title of a chart.
        pace_of_round: "Presses in each second",
        /// The name of a line in a chart.
        this_round: "This round",
        /// One thing about a player’s round. The placeholders are numbers, but in `feat_wasted` 0 is an arrow.
        feats {
            feat_on_red: "Presses on red: {0}",
            feat_wrong_side: "Presses on the wrong side: {0}",
            feat_off_beat: "Presses off the beat: {0}",
            feat_wasted: "{1} of your {0} presses had no partner",
            feat_improved: "{0} more than in round 1",
            feat_fastest: "Nobody pressed faster",
            feat_even: "Perfectly balanced",
            feat_pace: "{0} presses a second",
        },
        /// The decimal separator.
        decimal: ".",
        next_round: "Next round",
        to_the_podium: "To the podium",
        nobody_wins_match: "Nobody wins the match",
        /// 0 is a name.
        one_wins_match: "{0} wins the match",
        /// 0 are names.
        several_win_match: "{0} win the match",
        /// 0 are names, each with a number.
        matches_won: "Matches won: {0}",
        final_standings: "Final standings",
        scores_by_round: "Score, round by round",
        /// Before the numbers of the rounds in a table.
        round: "Round",
        /// The heading of a team’s sum in that table.
        total: "Total",
        /// Said of the scores of teams.
        final_counts_double: "The final counts double.",
        /// Below a table of points.
        final_had_double_pot: "The final had a double pot.",
        /// Below a table whose rows may miss their totals by some hundredths.
        averages_are_rounded: "Averages are rounded.",
        /// Said to a loser of the match; 0 is the number of one round, or a list of several.
        came_close {
            came_close_once: "You came close in round {0}",
            came_close_repeatedly: "You came close in rounds {0}",
        },
        podium: "Podium",
        /// The button that shows the link of a challenge.
        challenge: "Challenge a friend",
        /// 0 is a score.
        challenge_sentence: "This link holds your best round, with a score of {0}. Whoever opens it can play against \
                             that round.",
        /// On the podium; 0 is a score.
        challenge_of_match: "This link holds your best round of this match, with a score of {0}. Whoever opens it \
                             can play against that round.",
        /// The label of the field with the link.
        challenge_link: "Link to your challenge",
        /// Shared before the link.
        challenge_text: "Seesaw: can you beat my round?",
        /// Said to whoever opens the link; 0 is a name, 1 a number.
        challenged: "{0} has a score of {1}. Beat that!",
        /// 0 is a name.
        challenges_you: "{0} challenges you",
        start_challenge: "Start",
        /// The name of an opponent that plays the person’s own best round again. It must fit wherever a name stands,
        /// as in `behind` and `one_wins`.
        your_ghost: "Your best round",
        play_again: "Play again",
        /// Below the button that continues.
        how_to_go_on: ["Hit ← and →, or Enter", "Hit Space or Enter"],
        /// The same for the two players of a duel.
        how_both_go_on: ["Hit A and D, ← and →, or Enter", "Hit A and D, Space or Enter"],
        /// Beside a bar that fills up while the player presses nothing after a round.
        rest: "Rest your hands",
        other_rules: "Other rules",
        /// Stands between the last two names of a list.
        and: " and ",
        /// Ends a list of which only the first names are told; 0 is the number of the others.
        and_others: " and {0} others",
        /// A host who returns reads this too, so it blames nobody.
        reconnecting: "Reconnecting to the game…",
        /// Said while the device has no network.
        no_network: "You are offline. You rejoin the game when your network is back.",
        no_new_players: "The server can’t be reached. Nobody new can join for now.",
        cut_off: "You are cut off from the others. Your presses still count once you are back.",
        /// Stands in place of a result.
        undecided: {
            "Not decided yet",
            "Some presses may still be on their way. The result follows as soon as they are in."
        },
        connected_again: "Connected again",
        /// 0 is a name.
        joined: "{0} joined",
        /// 0 is a name.
        left_the_game: "{0} left",
        no_longer_connected: "No longer connected to {0}",
        /// 0 is a name.
        removed: "{0} was removed",
        removed_by: "{1} removed {0}",
        you_host: "You are the host now",
        /// Said to a player whose group met another one, and whose own results nobody else knows.
        started_over: "You are in the host’s game now. What your group played alone does not count.",
        /// 0 is a name.
        hosts: "{0} is the host now",
        /// Shown and said when the presses begin to count.
        go: "Go!",
        /// Said by a screen reader five seconds before the round ends.
        soon_over: "5 seconds",
        time_up: "Time is up",
        /// Said by a screen reader after a round; 0 is a number of balanced presses, 1 a place.
        you_got: "Your score is {0}, place {1}.",
        /// The same for a player without a press, who has no place.
        you_got_nothing: "Your score is 0.",
        /// Said by a screen reader; 0 is a list of names, each with its points.
        standings_are: "Standings: {0}.",
        /// Said by a screen reader after a match; 0 is a number of points, 1 a place.
        you_end_with: "You have {0}, place {1}.",
        /// Shown in a round while another window has the keyboard.
        keys_go_elsewhere: "Click here, or your keys don’t count",
        copy: "Copy",
        copied: "Copied",
        /// The button that copies a report about a connection that fails.
        copy_details: "Copy details",
        /// The field that shows that report.
        details: "Details",
        connected: "Connected",
        /// 0 is the number of the round, 1 and 2 are the sums of all players' counts.
        counter_line: "PN-Counter of round {0}: P {1}, N {2}",
        /// 0 is a name, 1 the incarnation.
        me_line: "You: {0}, incarnation {1}",
        /// 0 is a name, 1 a number.
        host_line: "Host: {0}, term {1}",
        /// 0 is a time in milliseconds, 1 a number of measurements.
        clock_line: "Clock: synchronised (samples: {0})",
        /// 0 is a number.
        frames_line: "Frames drawn: {0}/s",
        /// 0 is the channel; 1 and 2 are messages and bytes sent a second, 3 and 4 those received.
        channel_line: "{0}: {1}/s, {2} B/s out; {3}/s, {4} B/s in",
        /// 0 is a name, 1 a round-trip time in milliseconds.
        link_line: "{0}: {1} ms",
        /// The same for a direct connection to another browser.
        direct_line: "{0}: {1} ms, WebRTC",
        /// The same for a connection that leads through a server.
        relayed_line: "{0}: {1} ms, relayed",
        unreadable_challenge: {
            "This challenge can’t be read",
            "A part of the link may be missing, or another version of the game made it. Ask for it again."
        },
        server_unreachable: {
            "The server can’t be reached",
            "Players find each other through a server. It may have been stopped, or your network may be \
             down or block WebSockets."
        },
        /// The same for the public server that the player has accepted.
        public_server_unreachable: {
            "The public server can’t be reached",
            "The server of PeerJS (0.peerjs.com) may be down, or your network may block it. Try again later, or in \
             another network."
        },
        /// Below the heading of `no_server`, on a site that has only the game’s files.
        public_servers {
            public_servers_can_help: "This site has none, but you can meet through public servers that others run.",
            peerjs_sees:
                "The server of PeerJS sees your IP address, the game’s code, and the names of those who type the code.",
            cloudflare_sees: "A server of Cloudflare sees your IP address.",
            public_lacks_relay: "There is no relay, so friends in some mobile and office networks can’t join.",
            relay_is_up_to_site: "Unless this site has a relay, friends in some mobile and office networks can’t join.",
            use_public_servers: "Play through public servers",
            serve_it_yourself: "If you built the game, this command serves it with its own server:",
        },
        offline: {
            "You are offline",
            "Your own network is gone. Connect this device, and try again."
        },
        host_absent: {
            "The host is not there",
            "The link may be mistyped. If it is right, the host’s phone may be showing another app, and you \
             join as soon as the host is back. If the game is over, start a new one."
        },
        no_route: {
            "The connection breaks off",
            "The host answers, but falls silent each time. Ask the host to keep the game’s page in front, and try \
             again. If that does not help, a proxy in one of your networks may be blocking the game."
        },
        no_direct_route: {
            "No direct connection",
            "The host answered, but your networks allow no direct connection, and this site has no relay. Join the \
             host’s Wi-Fi, or ask whoever runs the site for a relay. If your system asked whether this browser may \
             find devices on the local network, allow it."
        },
        no_relay_answers: {
            "No relay answers",
            "Your address has “?relay” in it, which forbids a direct connection, and this site has no relay that \
             works. Open the link without it."
        },
        no_web_rtc: {
            "This browser can’t play with others",
            "This site has no relay, so browsers connect through WebRTC. This one has none, or a setting or an \
             extension blocks it. Allow it, or open the link in a current Firefox, Chrome, Edge or Safari."
        },
        version: {
            "Another version of the game",
            "The host’s page has a different version from yours. Reload both."
        },
        you_were_removed: {
            "You were removed",
            "The host removed you from this game."
        },
        /// Said to a removed player who has asked to come back, if the host says no.
        not_let_back_in: {
            "You were removed",
            "The host has not let you back in."
        },
        /// The same if nobody answers, which is so after the host has replaced the link.
        unanswered_link: {
            "The host may have replaced the link",
            "Nobody answers at this link. Ask for the new link or code. If the link is still the same, try again \
             when the host is back."
        },
        full: {
            "The game is full",
            "The game has as many players as it can hold."
        },
        closed: {
            "Nobody new gets in",
            "The host lets nobody new into this game at the moment. Ask the host to open it."
        },
        uninvited: {
            "This link may be mistyped",
            "Check each letter. If all are right, the host has replaced the link: ask for the new one."
        },
        /// While the page keeps knocking.
        unanswered_code: {
            "No game has this code right now",
            "Check the six characters. If they are right, the host’s phone may be showing another app. \
             This page keeps trying for five minutes."
        },
        unknown_code: {
            "No game has this code",
            "Check the six characters. If they are right, the host’s phone may be showing another app."
        },
        silent_host: {
            "The host does not answer",
            "The host’s phone may be showing another app. If the host has the game open, one of you may have an \
             outdated page, so both of you should reload."
        },
        not_let_in: {
            "The host has not let you in",
            "Ask the host, and check that this is the code of the right game."
        },
        too_many_codes: {
            "Too many wrong codes",
            "They came from your network. Wait a minute, or ask for the game’s link."
        },
        replaced: {
            "Open in another tab",
            "You are playing this game in another tab or window. Continue there, or reload to \
             play here."
        },
        other_application: {
            "This is not a game of Seesaw",
            "The link belongs to another application. Ask your friend for the whole address."
        },
        refused: {
            "Connection refused",
            "The host’s page did not understand a message from yours. Reload both."
        },
        you_left: {
            "You left",
            "The game goes on without you."
        },
        /// Above the paddles of the lobby, before the first press.
        warm_up: ["Warm up: hit ← and →", "Warm up: hit Space"],
        /// The same after it; 0 and 1 are the two counts, and 2 is the smaller one.
        score_is_smaller: "← {0} and → {1} make a score of {2}",
        /// The button that says that the player is ready to go on.
        ready: "Ready",
        /// The same on the podium.
        ready_again: "Ready to play again",
        /// Stands beside a player's name.
        is_ready: "ready",
        /// 0 and 1 are numbers.
        how_many_ready: "{0} of {1} ready",
        /// The same if few are missing; 0 are their names.
        waiting_for: "Waiting for {0}",
        /// The same if this player alone is missing.
        waiting_for_you: "Only you are missing",
        /// Tells the guests who starts the match.
        waiting_for_start: "Waiting for {0} to start",
        /// The host 0 has the menu or a question open.
        waiting_for_decision: "{0} is deciding something",
        /// The same if 0 is a stand-in.
        can_start: "{0} can start",
        /// For the host, whose other friends may still be on their way.
        all_are_ready: "Everybody here is ready",
        /// On the podium; 0 are names.
        these_are_ready: "Ready: {0}",
        these_are_not_ready: "Not ready yet: {0}",
        one_is_away: "{0} is away",
        several_are_away: "{0} are away",
        one_is_waiting: "{0} is waiting",
        several_are_waiting: "{0} are waiting",
        many_people: "{0} people",
        who_has_joined: "Joined ({1}): {0}",
        nobody_has_joined: "Nobody has joined yet",
        /// 0 is a number of seconds.
        match_starts_in: "The match starts in {0} s",
        /// 0 is a number of seconds.
        next_round_in: "Next round in {0} s",
        /// 0 is a number of seconds.
        podium_in: "Podium in {0} s",
        /// The button that stops the countdown to the next round.
        pause: "Pause",
        end_match: "End the match",
        /// 0 is the host’s name.
        ended_match {
            host_ended_match: "{0} ended the match",
            you_ended_match: "You ended the match",
        },
        /// Said in a match when nobody else is left to play against.
        all_left: "Nobody else is playing. The match waits for a second player.",
        /// The same for a team; 0 is its name.
        team_left: "Nobody of {0} is here. The match waits for a player.",
        /// The accessible name of the button with what a host can do with a player; 0 is a name.
        manage: "Manage {0}",
        make_host: "Make host",
        settings: "Settings",
        /// A choice of seconds, of which the first is `by_hand`.
        pause_after_round: "Next round after",
        by_hand: "a click",
        twist: "Twist",
        twists {
            twist_none: "None",
            twist_blind: "Blind finish",
            twist_light: "Traffic light",
            twist_arrow: "Follow the arrow",
            twist_beat: "Keep the beat",
            twist_mix: "Mix",
        },
        twist_rules {
            blind_rule: "In the last five seconds nobody sees the scores.",
            light_rule: "Press on green. Stop on red!",
            arrow_rule: "Press fast where the arrow points.",
            beat_rule: "Press each time the ball lands. Alternate sides.",
            mix_rule: "Twists take turns: light, arrow, beat.",
        },
        /// Stands before the rule of the next round; 0 is the name of its twist.
        next_twist: "Next: {0}",
        /// Said by a screen reader after the rule.
        arrow_by_ear: "A low sound means left, a high sound right.",
        beat_by_ear: "With sounds on, each landing is a tick.",
        /// Stands above the paddles in a round with a beat.
        when_ball_lands: "Press when the ball lands",
        /// What the last press was, in a twisted round.
        verdicts {
            wrong_side: "Wrong side: wait!",
            too_fast: "Too fast",
            too_early: "Too early",
            too_late: "Too late",
            on_the_beat: "On the beat!",
        },
        /// The host's button that starts the next match with another twist; 0 is its name.
        try_twist: "Try “{0}”",
        /// The same without a twist.
        without_twist: "Back to the usual rules",
        /// Said to a player who starts later than the others.
        you_start_late: "Fastest so far: you start later",
        /// The same between teams.
        your_team_starts_late: "Your team leads: you start later",
        /// 0 is the name of a team, 1 a number.
        team_starts_late: "{0} starts {1} s late",
        /// The same of a player.
        fastest_starts_late: "Fastest so far: {0} starts {1} s late",
        /// Beside a player who starts late.
        waits: "waits",
        takes_the_lead: "takes the lead",
        /// Beside the light of a player whose presses do not count yet, while those of the others do.
        wait: "Wait…",
        /// Above the countdown.
        get_ready: "Get ready!",
        /// In a countdown, when presses do not count yet.
        wait_for_go: ["Wait for the start. Then ← and →", "Wait for the start. Then Space"],
        /// The name of the lane of all who have none; 0 is their number.
        more_players: "{0} more",
        one_more_player: "1 more",
        /// The name of the other rules.
        party: "Party",
        party_in_short: "Twists, and every place scores",
        party_of_teams: "With twists",
        party_rule: "Rounds have twists, every place earns a share of the pot, the fastest so far starts late, and \
            the final counts double.",
        party_rule_of_teams: "Rounds have twists, the leading team starts late, and the final counts double.",
        /// Offered after a one-sided match.
        try_party: "Make it closer: play Party",
        outdated: "Somebody has another version of the game. Everybody must reload.",
        /// The name of a round in which the fastest player so far, or the leading team, starts late.
        chase: "Chase",
        chase_rule: "Whoever has the highest total score starts late.",
        chase_rule_of_teams: "The leading team starts after the other.",
        final_round: "Final",
        final_rule: "Double pot.",
        /// The same between teams, who play for no pot.
        final_rule_of_teams: "It counts double.",
        /// The light is amber.
        watch_out: "Watch out",
        /// The light is red.
        stop: "Stop!",
        /// Said while presses on red are paid for.
        held_back: "Pressed on red: wait!",
        /// 0 is the pot.
        pot_is_shared: "The pot of {0} is shared.",
        /// This and the next six explain the shares of a round.
        shares_halve: "Each place gets half as much as the one above.",
        shares_are_rounded: "Shares are rounded.",
        ties_split: "Tied players split what their places get.",
        even_ranks_first: "With equal scores, the more even player ranks first.",
        any_press_earns: "Whoever has pressed gets at least 1 point.",
        crowd_earns_more: "In a crowd of eight or more, a player gets at least 1 point, plus 1 for each player \
            behind. So the shares can exceed the pot.",
        no_press_no_share: "Without a press, there is no share.",
        /// Below “Nobody wins”, if there are shares all the same.
        shares_without_score: "A score takes both sides, but any press earns points",
        /// This and the next five stand below “How to play”, in a match that has these rules.
        how_to_win_party: "Everybody fills the pot, and all who press share it as points. Each place gets half as \
            much as the one above. The most points win.",
        how_teams_win: "A team’s score is the average of its players’ scores. The team with the higher sum of all \
            rounds wins the match.",
        how_twists_pay: "A round with the light, the arrow or the beat is played for the largest pot of the match so \
            far.",
        how_fastest_waits: "In the second half of the match, the fastest so far starts late. That is the player with \
            the highest total score.",
        how_team_waits: "In the second half of the match, the leading team starts late.",
        how_final_pays: "The final is played for twice the largest pot.",
        /// Leads from the podium to the lobby.
        change_settings: "Settings and link",
        two_teams: "Two teams",
        change_team: "Change team",
        /// Says why a player can't change the team.
        team_needs_you: "Your team would have no player left. You can change when somebody else has joined it.",
        team_rule: "The team with the better average score wins.",
        /// On the podium.
        deals_anew: "The next match has new teams.",
        /// The names of the teams. They must not sound like the keys.
        teams {
            left_team_name: "Team Fox",
            right_team_name: "Team Owl",
        },
        door_is_closed: "The host lets nobody new in at the moment.",
        crowded: "So many have joined that nobody new is let in now.",
        replace_link: "Replace the link",
        link_replaced: "The game has a new link. The old one lets nobody new in.",
        /// The names of the reactions.
        reactions: ["Applause", "Laughter", "Surprise", "Fire", "Tears", "Heart"],
        show_reactions: "Show reactions",
        react: "React",
        /// The button that offers the sounds.
        sound_on: "Turn sound on",
        /// The button of a TV whose browser allows no sound before a press.
        press_for_sound: "Press for sound",
        awaiting_host: "Waiting for the host. You join as soon as the host’s page is back.",
        /// A place; 0 is its number.
        ordinals {
            ordinal_first: "{0}st",
            ordinal_second: "{0}nd",
            ordinal_third: "{0}rd",
            ordinal_other: "{0}th",
        },
        /// In place of `place_of`, for the winner of a round or a match.
        you_win {
            you_win_round: "You win the round",
            you_win_match: "You win the match",
        },
        /// The same for a player of the team that won.
        your_team_wins {
            your_team_wins_round: "Your team wins the round",
            your_team_wins_match: "Your team wins the match",
        },
        /// 0 is a place such as “3rd”, 1 the number of players.
        place_of: "{0} of {1}",
        /// 0 is a name, 1 a number.
        behind: "{1} behind {0}",
        /// 0 is a name, 1 a number.
        ahead_of: "{1} ahead of {0}",
        /// 0 is a name.
        level_with: "level with {0}",
        /// Why an equal player is ahead; 0 is its name, 1 and 2 are the own scores and its scores in the match.
        loses_tie {
            loses_tie_by_balance: "level with {0}, who was more even",
            loses_tie_by_score: "level on points, but {0} scored {2} to your {1}",
        },
        /// In place of `loses_tie_by_score`, if neither player has a point.
        outscored_without_points: "{0} scored {2} in all, and you {1}",
        /// The same for an equal player who is behind.
        wins_tie {
            wins_tie_by_balance: "level with {0}, but more even",
            wins_tie_by_score: "level on points, but you scored {1} and {0} only {2}",
        },
        /// Stands before the names of the spectators.
        also_watching: "Watching",
        without_team: "No team",
        /// Stands above a host who is away from a lobby with teams.
        also_away: "Away",
        awards: "Awards",
        /// The sentence of each award; 0 is a name, 1 a number or a list of rounds.
        award_sentences {
            award_photo_finish: "{0} won a photo finish by {1}.",
            award_comeback: "{0} came back from {1} behind.",
            award_won_round: "{0} won round {1}.",
            award_won_rounds: "{0} won rounds {1}.",
            award_improved: "{0} improved by {1} during the match.",
            award_came_close: "{0} almost won round {1}.",
            award_came_close_repeatedly: "{0} almost won rounds {1}.",
            award_steadiest_hand: "{0} was the steadiest: {1}\u{202f}% in balance.",
        },
        /// Shown in place of the scores in a blind finish.
        scores_are_hidden: "Blind finish! Nobody sees the scores now.",
    }
}
