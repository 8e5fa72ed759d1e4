// The simulator's side of one running server.
#pragma once
#include "../kernel/kernel.h"
#include <sys/types.h>

typedef struct {
  Kernel *kernel; // NULL once the server is stopped
  pid_t pid;      // 0 once the first process is reaped
  int status;     // as waitpid reports it
  int log;        // a file in memory that receives stdout and stderr
  off_t log_position;
} Server;

typedef struct {
  char **arguments, **environment;
  const char *folder, *library;
  int user; // the user and group ID, or -1 to keep them
  uint32_t seed;
} Launch;

typedef enum { STEP_WAITING, STEP_EXITED, STEP_HUNG } StepResult;

// launch.c
int launch_server(Server *server, const Launch *launch);
void kill_server(Server *server);

// step.c
StepResult step_server(Server *server, int timeout_ms);
