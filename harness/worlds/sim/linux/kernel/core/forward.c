// Passes a system call on to the simulator, which has the file system and all that needs no speed.
#include "../files/files.h"

// How often a call that waits for a file lock is repeated.
#define RETRY_INTERVAL (5 * MILLISECOND)

// Longer paths are rare, and the simulator asks for them.
#define MAX_INCLUDED_PATH 512

// The bytes of NOTICE_CALL. A path or a lock comes along, which saves a change of turn.
typedef struct {
  Values arguments;
  long included_argument; // its position, or -1
  char included[MAX_INCLUDED_PATH];
} Request;

long await_result(const Record *reply) {
  if (reply->type == COMMAND_WAIT) return block(NULL, NEVER, UNINTERRUPTIBLE);
  return copy_checked((void *)reply->values[1], reply->bytes, reply->size) ? reply->values[0] : -EFAULT;
}

static int path_argument_of(long number) {
  switch (number) {
  case SYS_open:
  case SYS_stat:
  case SYS_lstat:
  case SYS_access:
  case SYS_readlink:
  case SYS_unlink:
  case SYS_mkdir:
    return 0;
  case SYS_openat:
  case SYS_newfstatat:
  case SYS_statx:
  case SYS_faccessat:
  case SYS_readlinkat:
  case SYS_unlinkat:
  case SYS_mkdirat:
    return 1;
  default:
    return -1;
  }
}

static bool has_lock(long number, int command) {
  return number == SYS_fcntl && (command == F_GETLK || command == F_SETLK || command == F_SETLKW);
}

// Returns its size, which ends with what is included.
static size_t fill_request(Request *request, long number, Values arguments) {
  bool is_lock = has_lock(number, arguments.values[1]);
  int position = is_lock ? 2 : path_argument_of(number);
  const char *address = position < 0 ? NULL : (char *)arguments.values[position];
  long size = -1;
  if (address != NULL) size = is_lock ? (long)sizeof(struct flock) : measure_string(address, MAX_INCLUDED_PATH);
  bool is_included = size >= 0 && copy_checked(request->included, address, size);
  request->arguments = arguments;
  request->included_argument = is_included ? position : -1;
  return offsetof(Request, included) + (is_included ? size : 0);
}

static void add_call(Notice type, long number, const Request *request, size_t size) {
  Values header = VALUES(number, current->process->id, current->id);
  // Only the simulator knows which arguments are descriptors. That of mmap is the fifth.
  for (int i = 0; i < 3; i++) header.values[3 + i] = handle_of(request->arguments.values[number == SYS_mmap ? 4 : i]);
  memcpy(add_notice(type, header, size)->bytes, request, size);
}

// Whether the call fails with ENOENT if the last name of its path does not exist.
static bool needs_existing_file(long number, Values arguments) {
  if (number == SYS_open || number == SYS_openat) return !(arguments.values[path_argument_of(number) + 1] & O_CREAT);
  bool changes_names = number == SYS_unlink || number == SYS_unlinkat || number == SYS_mkdir || number == SYS_mkdirat;
  return path_argument_of(number) >= 0 && !changes_names;
}

long forward(long number, Values arguments) {
  for (;;) {
    Request request;
    size_t size = fill_request(&request, number, arguments);
    size_t path_size = size - offsetof(Request, included);
    if (needs_existing_file(number, arguments) && is_known_absent(request.included, path_size)) return -ENOENT;
    add_call(NOTICE_CALL, number, &request, size);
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

void defer_current_call(void) {
  Values arguments;
  get_arguments(&current->context, arguments.values);
  Request request;
  size_t size = fill_request(&request, current->call, arguments);
  add_call(NOTICE_CALLED, current->call, &request, size);
}
