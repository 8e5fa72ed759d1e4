// Starts and kills a server's first process.
#include "server.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { INHERITED_COUNT = LIBRARY_FD + 1 };

// The C library's wrappers would change the user of all of Node's threads.
static bool become_user(int id) {
  return syscall(SYS_setgroups, 0, NULL) == 0 && syscall(SYS_setgid, id) == 0 && syscall(SYS_setuid, id) == 0;
}

// Runs between vfork and exec, and returns only on failure. `inherited` become the descriptors 0, 1, 2 and so on.
static void exec_server(const Launch *launch, const int inherited[INHERITED_COUNT]) {
  int copies[INHERITED_COUNT];
  for (int fd = 0; fd < INHERITED_COUNT; fd++) copies[fd] = fcntl(inherited[fd], F_DUPFD_CLOEXEC, INHERITED_COUNT);
  for (int fd = 0; fd < INHERITED_COUNT; fd++) {
    if (dup2(copies[fd], fd) < 0) return;
  }
  // Descriptor numbers show in Redis's CLIENT LIST, so none may leak from Node.
  for (int fd = INHERITED_COUNT; fd < copies[0]; fd++) close(fd);
  if (chdir(launch->folder) < 0 || (launch->user >= 0 && !become_user(launch->user))) return;
  // The server dies with the thread that started it, and does not get the terminal's Ctrl-C.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  setsid();
  // Docker's default seccomp profile forbids this. Addresses then differ between runs, which only shows in rare
  // replies.
  personality(ADDR_NO_RANDOMIZE);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  sigset_t none;
  sigemptyset(&none);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, NULL);
  execve(launch->arguments[0], launch->arguments, launch->environment);
}

// Uses vfork, because fork would copy the page tables of Node's whole heap. Returns 0 or an errno value.
static int spawn(Server *server, const Launch *launch, const int inherited[INHERITED_COUNT]) {
  sigset_t all, previous;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &previous);
  volatile int error = 0;
  pid_t pid = vfork();
  if (pid == 0) {
    exec_server(launch, inherited);
    error = errno;
    _exit(127);
  }
  if (pid < 0) error = errno;
  else server->pid = pid;
  pthread_sigmask(SIG_SETMASK, &previous, NULL);
  // The child's change of user has cleared this flag of the memory that it shared with Node.
  if (launch->user >= 0) prctl(PR_SET_DUMPABLE, 1);
  return error;
}

static Kernel *map_kernel(int memory) {
  if (ftruncate(memory, sizeof(Kernel)) < 0) return NULL;
  Kernel *kernel = mmap(NULL, sizeof(Kernel), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
  return kernel == MAP_FAILED ? NULL : kernel;
}

// Returns 0 or an errno value. The server's `main` does not run before the first step.
int launch_server(Server *server, const Launch *launch) {
  int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
  int library = open(launch->library, O_RDONLY | O_CLOEXEC);
  int memory = memfd_create("pitchpole-kernel", MFD_CLOEXEC);
  *server = (Server){.log = memfd_create("pitchpole-log", MFD_CLOEXEC)};
  bool is_open = input >= 0 && library >= 0 && memory >= 0 && server->log >= 0;
  Kernel *kernel = server->kernel = is_open ? map_kernel(memory) : NULL;
  int error = kernel == NULL ? errno : 0;
  if (kernel != NULL) {
    fcntl(server->log, F_SETFL, O_APPEND);
    kernel->random = launch->seed;
    kernel->running = -1;
    create_process(kernel, -1);
    error = spawn(server, launch, (int[]){input, server->log, server->log, memory, library});
    kernel->processes[0].real_pid = server->pid;
  } else {
    close(server->log);
  }
  close(input);
  close(library);
  close(memory);
  if (error != 0) kill_server(server);
  return error;
}

// Ends all processes at once, as kill -9 of a container does. They die with the first one if it cannot kill them
// itself.
void kill_server(Server *server) {
  Kernel *kernel = server->kernel;
  if (kernel == NULL) return;
  if (server->pid != 0) {
    kernel->is_stopping = true;
    if (kernel->running < 0 && kernel->processes[0].children > 0) give_turn(kernel, 0);
    else kill(server->pid, SIGKILL);
    while (waitpid(server->pid, NULL, 0) < 0 && errno == EINTR) continue;
  }
  munmap(kernel, sizeof(Kernel));
  close(server->log);
  *server = (Server){0};
}
