#include "sim/cli/play/play_show.h"

#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <termios.h>
#include <unistd.h>

#include "sim/cli/schedule_input.h"
#include "sim/core/base/text/terminal.h"
#include "sim/experiments/run/runner.h"
#include "sim/schedules/show/play.h"
#include "sim/system/jsonout.h"

unsigned play_show_records(const struct play_show *show) {
    unsigned records = 0;
    if (!show->dot) {
        records |= PLAY_RECORD_CHANCES | PLAY_RECORD_DISPLAY;
    }
    if (show->locks) {
        records |= PLAY_RECORD_MOMENTS;
    }
    if (show->json || show->events) {
        records |= PLAY_RECORD_STORY;
    }
    if (!show->json && !show->dot) {
        records |= PLAY_RECORD_FEW_BLOCKERS;
    }
    return records;
}

static void add_json(const struct play_show *show, const struct schedule_book *book, const struct play *play,
                     struct text *out) {
    json_t *object = play_json(play, show->locks);
    if (show->sql) {
        play_json_add_sql(play, object);
    }
    json_object_set_new(object, "warnings", schedule_input_warnings(book));
    jsonout_add(object, 0, out);
    text_add(out, "\n");
    json_decref(object);
}

enum play_key { PLAY_KEY_NEXT, PLAY_KEY_REST, PLAY_KEY_QUIT };

/* Ctrl-C is read as a key, so that the settings are restored before the signal ends the program. */
static int read_terminal(const struct termios *usual) {
    static const char prompt[] = "[any key: next, c: the rest, q: quit]";
    struct termios raw = *usual;
    unsigned char bytes[16]; /* an arrow key sends several bytes */
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO | ISIG);
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;
    tcsetattr(STDIN_FILENO, TCSANOW, &raw);

    fputs(prompt, stderr);
    ssize_t count = read(STDIN_FILENO, bytes, sizeof bytes);
    int key = count > 0 ? bytes[0] : EOF;
    fprintf(stderr, "\r%*s\r", (int)sizeof prompt, ""); /* erases the prompt */
    tcsetattr(STDIN_FILENO, TCSANOW, usual);

    if (key == usual->c_cc[VINTR]) {
        raise(SIGINT);
        return 'q'; /* the signal did not end the program */
    }
    return key == usual->c_cc[VEOF] ? EOF : key;
}

/* A terminal needs no Enter, and has its usual settings again on return. The end of input is PLAY_KEY_REST. */
static enum play_key wait_for_key(void) {
    struct termios usual;
    fflush(stdout);
    bool is_terminal = tcgetattr(STDIN_FILENO, &usual) == 0;
    int key;
    if (is_terminal) {
        key = read_terminal(&usual);
    } else {
        key = getchar();
    }

    switch (key) {
    case 'q':
    case 'Q': return PLAY_KEY_QUIT;
    case 'c':
    case 'C':
    case EOF: return PLAY_KEY_REST;
    default: return PLAY_KEY_NEXT;
    }
}

void play_show_chunk(struct play_show *show, struct text *text) {
    fputs(text_string(text), stdout);
    text_clear(text);
    if (show->step) {
        enum play_key key = wait_for_key();
        show->step = key == PLAY_KEY_NEXT;
        show->quit = key == PLAY_KEY_QUIT;
    }
}

/* Prints the events one by one. The closing text stays in `out`, and the caller prints it. */
static void print_story(struct play_show *show, const struct play *play, struct text *out) {
    size_t width = terminal_width(stdout);
    play_add_start(play, show->sql, width, out);
    play_show_chunk(show, out);
    for (size_t i = 0; i < play->events.count && !show->quit; i++) {
        play_story_event(play, (int32_t)i, show->sql, width, out);
        play_show_chunk(show, out);
    }

    if (!show->quit) {
        play_story_end(play, width, out);
    }
}

void play_show(struct play_show *show, const struct schedule_book *book, const struct play *play) {
    SCOPED_TEXT(out);
    if (show->json) {
        add_json(show, book, play, &out);
    } else if (show->dot) {
        play_dot(play, &out);
    } else if (show->events) {
        print_story(show, play, &out);
    } else {
        play_table(play, show->locks, show->sql, &out);
    }
    fputs(text_string(&out), stdout);
}

void play_show_comment(const struct play_show *show, const char *before, const struct text *comment,
                       const char *after) {
    enum { PROSE_WIDTH = 100 };
    if (comment->length == 0 || !play_show_is_text(show)) {
        return;
    }
    SCOPED_TEXT(out);
    size_t width = terminal_width(stdout);
    terminal_add_wrapped(&out, text_string(comment), 0, MIN(width, PROSE_WIDTH));
    printf("%s%s\n%s", before, text_string(&out), after);
}

int play_show_expectations(const struct play_show *show, const struct lesson *lesson, const char *source,
                           bool only_expectations) {
    SCOPED_TEXT(problems);
    struct lesson_score score = lesson_check(lesson, source, &problems);
    size_t checked = score.held + score.failed;
    if (show->json && only_expectations) {
        jsonout_print(json_pack("{sI sI sI so}", "held", (json_int_t)score.held, "failed", (json_int_t)score.failed,
                                "malformed", (json_int_t)score.unusable, "problems",
                                jsonout_lines(text_string(&problems))));
    } else if (play_show_is_text(show) && checked > 0) {
        if (!only_expectations) {
            putchar('\n');
        }
        printf("expectations:    %zu of %zu hold\n", score.held, checked);
    }
    fflush(stdout);
    const size_t wrap_indent = 2;
    terminal_print_wrapped(stderr, text_string(&problems), wrap_indent);

    if (score.unusable > 0) {
        return EXIT_CODE_USAGE;
    }
    return score.failed > 0 ? EXIT_CODE_BROKEN : EXIT_CODE_DONE;
}
