// Carries out the simulator's commands. None may block or ask the simulator, because the mailbox is in use.
#include "../sockets/sockets.h"
#include <sys/mman.h>

Settings settings;

static void peek(const void *address, size_t size) {
  Record *notice = add_notice(NOTICE_RESULT, VALUES(0), size);
  if (!copy_checked(notice->bytes, address, size)) notice->values[0] = -EFAULT;
}

static void peek_string(const char *address, long limit) {
  long length = measure_string(address, limit);
  if (length < 0) {
    NOTIFY(NOTICE_RESULT, length);
  } else {
    peek(address, length);
  }
}

static long map(const Record *command) {
  const long *values = command->values;
  bool has_path = command->size > 0;
  long descriptor = has_path ? HOST(openat, AT_FDCWD, command->bytes, O_RDONLY) : values[4];
  if (has_path && descriptor < 0) halt(HALT_EXHAUSTED, -descriptor);
  long address = map_memory(values[0], values[1], values[2], values[3], descriptor, values[5]);
  if (has_path) HOST(close, descriptor);
  return address;
}

static long create_memory(void) {
  long descriptor = HOST(memfd_create, "pitchpole-file");
  if (descriptor < 0) halt(HALT_EXHAUSTED, -descriptor);
  return descriptor;
}

void obey(const Record *command) {
  const long *values = command->values;
  switch (command->type) {
  case COMMAND_CONFIGURE:
    seed_random(values[0]);
    settings =
        (Settings){.ip = values[1], .epoch = values[2] * SECOND, .switch_rate = values[3], .stall_rate = values[4]};
    settings.logs_calls = values[5];
    break;
  case COMMAND_START:
    start_process(values[0], values[1], values[2]);
    break;
  case COMMAND_INPUT:
    add_input(command->bytes, command->size);
    break;
  case COMMAND_SIGNAL:
    signal_from_outside(values[0], values[1]);
    break;
  case COMMAND_FINISH:
    finish_call(values[0], values[1]);
    break;
  case COMMAND_CLOSE_MEMORY:
    HOST(close, values[0]);
    break;
  case COMMAND_PEEK:
    peek((void *)values[0], values[1]);
    break;
  case COMMAND_PEEK_STRING:
    peek_string((char *)values[0], values[1]);
    break;
  case COMMAND_POKE:
    NOTIFY(NOTICE_RESULT, copy_checked((void *)values[0], command->bytes, command->size) ? 0 : -EFAULT);
    break;
  case COMMAND_MAP:
    NOTIFY(NOTICE_RESULT, map(command));
    break;
  case COMMAND_CREATE_MEMORY:
    NOTIFY(NOTICE_RESULT, create_memory());
    break;
  case COMMAND_PERMIT:
  case COMMAND_REVOKE:
    obey_permit_command(command);
    break;
  case COMMAND_LIST:
  case COMMAND_UNLIST:
    obey_listing_command(command);
    break;
  case COMMAND_INSTALL:
  case COMMAND_DUPLICATE:
  case COMMAND_DESCRIPTORS:
  case COMMAND_THREADS:
    obey_file_command(command);
    break;
  case COMMAND_REGISTERS:
    list_registers(values[0]);
    break;
  case COMMAND_ISOLATE:
    isolate_process(values[0], values[1]);
    break;
  case COMMAND_CLEAR:
    clear_process();
    NOTIFY(NOTICE_RESULT, 0);
    break;
  case COMMAND_BREAKPOINTS:
    set_breakpoints((uint8_t *)values[0], values[1], command->bytes, command->size);
    NOTIFY(NOTICE_RESULT, 0);
    break;
  case COMMAND_JUMP:
    reset_context(&current->context, values[0], values[1]);
    NOTIFY(NOTICE_RESULT, 0);
    break;
  default:
    handle_network_event(command);
  }
}
