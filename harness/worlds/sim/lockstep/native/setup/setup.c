// Preloaded into initdb and into the server that runs the init scripts. They run at full speed and not in lockstep, but
// with a fixed clock and seeded randomness, so that the same settings always give the same database.
#include "../common/interpose.h"
#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>

// A minute before every simulation starts, at 2025-01-01T00:00:00Z.
static const int64_t SETUP_TIME = (1735689600LL - 60) * 1000000;

static const char OWN_SOCKET[] = "/proc/self/cwd/.s.PGSQL.5432";

static uint64_t state;
// The default is for the programs that initdb starts, which inherit its confinement.
static Freedom freedom = STARTS_PROGRAMS;

int64_t clock_micros(clockid_t clock) { return SETUP_TIME; }

uint64_t *random_state(void) { return &state; }

// Each script has its own backend, and two of them must not draw the same UUIDs.
static void advance_parent(void) { random_next(); }
static void reseed_child(void) { state = random_next(); }

__attribute__((constructor)) static void start(void) {
  prctl(PR_SET_PDEATHSIG, SIGQUIT);
  pthread_atfork(advance_parent, NULL, reseed_child);
  const char *tool = getenv("LOCKSTEP_TOOL");
  if (tool == NULL) return;
  if (strcmp(tool, "initdb") != 0) freedom = strcmp(tool, "psql") == 0 ? CONNECTS : ONLY_SERVES;
  unsetenv("LOCKSTEP_TOOL");
  confine(freedom);
}

// Landlock does not cover the path of a socket, and psql's `\connect` could name that of this machine's PostgreSQL.
REPLACE int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  const struct sockaddr_un *peer = address.__sockaddr_un__;
  bool is_own = peer->sun_family == AF_UNIX && strcmp(peer->sun_path, OWN_SOCKET) == 0;
  return is_own ? REAL(connect)(fd, address, size) : fail(EPERM);
}

// A shell that cannot be executed looks like a command that failed, which psql would pass over.
REPLACE int system(const char *command) { return freedom == STARTS_PROGRAMS ? REAL(system)(command) : fail(EPERM); }

REPLACE FILE *popen(const char *command, const char *mode) {
  if (freedom == STARTS_PROGRAMS) return REAL(popen)(command, mode);
  errno = EPERM;
  return NULL;
}

// initdb insists on a user name, which a container's user may not have.
REPLACE struct passwd *getpwuid(uid_t id) {
  static struct passwd user = {.pw_name = "postgres", .pw_dir = "/nonexistent"};
  return &user;
}
