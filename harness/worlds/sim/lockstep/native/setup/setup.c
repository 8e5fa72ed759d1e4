// Preloaded into initdb and into the server that runs the init scripts. They run at full speed and not in lockstep, but
// with a fixed clock and seeded randomness, so that the same settings always give the same database.
#include "../common/interpose.h"
#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <sys/prctl.h>

// A minute before every simulation starts, at 2025-01-01T00:00:00Z.
static const int64_t SETUP_TIME = (1735689600LL - 60) * 1000000;

static uint64_t state;

int64_t clock_micros(clockid_t clock) { return SETUP_TIME; }

uint64_t *random_state(void) { return &state; }

// Each script has its own backend, and two of them must not draw the same UUIDs.
static void advance_parent(void) { random_next(); }
static void reseed_child(void) { state = random_next(); }

__attribute__((constructor)) static void start(void) {
  prctl(PR_SET_PDEATHSIG, SIGQUIT);
  pthread_atfork(advance_parent, NULL, reseed_child);
}

// initdb insists on a user name, which a container's user may not have.
REPLACE struct passwd *getpwuid(uid_t id) {
  static struct passwd user = {.pw_name = "postgres", .pw_dir = "/nonexistent"};
  return &user;
}
