// Passes a system call on to the simulator, which has the file system and all that needs no speed.
#include "../files/files.h"

// How often a call that waits for a file lock is repeated.
#define RETRY_INTERVAL (5 * MILLISECOND)

long await_result(const Record *reply) {
  if (reply->type == COMMAND_WAIT) return block(NULL, NEVER, UNINTERRUPTIBLE);
  return copy_checked((void *)reply->values[1], reply->bytes, reply->size) ? reply->values[0] : -EFAULT;
}

long forward(long number, Values arguments) {
  for (;;) {
    Values header = VALUES(number, current->process->id, current->id);
    // Only the simulator knows which arguments are descriptors. That of mmap is the fifth.
    for (int i = 0; i < 3; i++) header.values[3 + i] = handle_of(arguments.values[number == SYS_mmap ? 4 : i]);
    memcpy(add_notice(NOTICE_CALL, header, sizeof arguments)->bytes, &arguments, sizeof arguments);
    const Record *reply = ask_simulator();
    if (reply->type != COMMAND_RETRY) return await_result(reply);
    if (block(NULL, after(RETRY_INTERVAL), INTERRUPTIBLE) == -EINTR) return -ERESTARTSYS;
  }
}

long forward_current_call(void) {
  Values arguments;
  get_arguments(&current->context, arguments.values);
  return forward(current->call, arguments);
}
