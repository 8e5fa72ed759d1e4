// Tells `log/call-log.ts` what the program does, if the simulator has asked for that.
#include "../processes/processes.h"

// Of NOTICE_PRINT.
#define LOG_STREAM 3

void send_to_log(LogEvent event, long value) {
  Values arguments;
  get_arguments(&current->context, arguments.values);
  long time = read_clock(CLOCK_REALTIME) - settings.epoch;
  Values header = VALUES(LOG_STREAM, event, time, current->process->id, current->id, value);
  send_alone(NOTICE_PRINT, header, &arguments, sizeof arguments);
}
