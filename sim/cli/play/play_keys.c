#include "sim/cli/play/play_keys.h"

#include <signal.h>
#include <stdio.h>
#include <termios.h>
#include <unistd.h>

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
    int key = read(STDIN_FILENO, bytes, sizeof bytes) > 0 ? bytes[0] : EOF;
    fprintf(stderr, "\r%*s\r", (int)sizeof prompt, "");
    tcsetattr(STDIN_FILENO, TCSANOW, usual);
    if (key == usual->c_cc[VINTR]) {
        raise(SIGINT);
        return 'q';
    }
    return key == usual->c_cc[VEOF] ? EOF : key;
}

enum play_key play_keys_wait(void) {
    struct termios usual;
    fflush(stdout);
    switch (tcgetattr(STDIN_FILENO, &usual) == 0 ? read_terminal(&usual) : getchar()) {
    case 'q':
    case 'Q': return PLAY_KEY_QUIT;
    case 'c':
    case 'C':
    case EOF: return PLAY_KEY_REST;
    default: return PLAY_KEY_NEXT;
    }
}
