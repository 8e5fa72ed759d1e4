// The simulator's commands that concern descriptors.
#include "files.h"

// Answers with the handle behind each descriptor, in their order.
static void list_descriptors(void) {
  int count = current->process->descriptor_count;
  int32_t *handles = (int32_t *)add_notice(NOTICE_RESULT, VALUES(0), count * sizeof *handles)->bytes;
  for (int descriptor = 0; descriptor < count; descriptor++) handles[descriptor] = handle_of(descriptor);
}

void obey_file_command(const Record *command) {
  const long *values = command->values;
  switch (command->type) {
  case COMMAND_INSTALL:
    NOTIFY(NOTICE_RESULT, install_stored_file(values[0], values[1]));
    break;
  case COMMAND_DUPLICATE:
    NOTIFY(NOTICE_RESULT, duplicate(values[0], 0, values[1]));
    break;
  default:
    list_descriptors();
  }
}
