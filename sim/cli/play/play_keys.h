/* play_keys.h - waits for a key on standard input, for `ccsim play --step`. */
#ifndef CCSIM_CLI_COMMANDS_PLAY_KEYS_H
#define CCSIM_CLI_COMMANDS_PLAY_KEYS_H

enum play_key { PLAY_KEY_NEXT, PLAY_KEY_REST, PLAY_KEY_QUIT };

/* A terminal needs no Enter, and has its usual settings again on return. The end of input is PLAY_KEY_REST. */
enum play_key play_keys_wait(void);

#endif
