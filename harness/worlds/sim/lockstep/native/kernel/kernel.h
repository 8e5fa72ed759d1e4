// The state that Linux would keep for one server: its processes, threads, sockets and clocks. It lives in memory that
// the simulator shares with all of the server's processes. Only the holder of the turn touches it, so it needs no
// locks.
#pragma once
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

typedef int64_t Micros;
#define NEVER INT64_MAX

enum {
  MAX_TASKS = 512,
  MAX_DESCRIPTORS = 4096,
  MAX_FILES = 4096,
  INPUT_SIZE = 64 * 1024,
  // Data may fill only a part of the outbox, so that there is always room for the other events.
  OUTBOX_DATA_SIZE = 256 * 1024,
  OUTBOX_SIZE = 2 * OUTBOX_DATA_SIZE,
  // The descriptors through which a new server gets this memory and the preloaded library.
  KERNEL_FD = 3,
  LIBRARY_FD = 4,
};

// What the server tells the simulator. `../../addon.ts` has the same list.
typedef enum {
  EVENT_DATA,
  EVENT_CLOSED,         // value: 1 if input was left unread, which resets the connection
  EVENT_ENDED,          // shutdown(SHUT_WR)
  EVENT_KEEP_ALIVE,     // value: seconds, or 0 for off
  EVENT_LISTEN,         // value: the port
  EVENT_LISTEN_LOCALLY, // the same on the loopback address
  EVENT_LOG,
  EVENT_UNSUPPORTED, // bytes: what the server tried to do
} EventKind;

// Followed by `size` bytes.
typedef struct {
  int32_t kind, file, value, size;
} Event;

typedef struct {
  uint64_t words[MAX_TASKS / 64];
} TaskSet;

typedef enum { TASK_FREE, TASK_RUNNABLE, TASK_WAITING, TASK_FINISHED } TaskState;

// A thread. A process has the same index as its main thread.
typedef struct {
  _Atomic int turn;
  TaskState state;
  int process;
  Micros deadline;
  Micros alarm;        // when SIGALRM is due
  const void *address; // the semaphore or condition variable that it waits for
} Task;

typedef enum { PROCESS_FREE, PROCESS_ALIVE, PROCESS_EXITING, PROCESS_ZOMBIE } ProcessState;

typedef struct {
  ProcessState state;
  int real_pid, pid, parent, children;
  uint64_t pending_signals;
  uint64_t signalfd_mask;
  int descriptor_limit;
  uint16_t files[MAX_DESCRIPTORS]; // 0 if the descriptor is a real one
} Process;

typedef enum {
  FILE_FREE,
  FILE_SOCKET,
  FILE_LISTENER,
  FILE_CONNECTION,
  FILE_PIPE_READER,
  FILE_PIPE_WRITER,
  FILE_SIGNALS,
  FILE_EPOLL,
  FILE_RANDOM,
} FileKind;

// In host byte order.
typedef struct {
  uint32_t address;
  uint16_t port;
} Endpoint;

// An open file description that exists only in the simulation.
typedef struct {
  FileKind kind;
  int references;
  bool is_nonblocking;
  bool has_ended;    // no more input will arrive
  bool is_reset;     // reads and writes fail
  bool is_congested; // the simulated network takes no more output for now
  int next;          // the other end of a pipe, or the next connection that waits to be accepted
  int keep_alive_seconds;
  uint32_t input_start, input_end;
  Endpoint local, remote;
  TaskSet watchers; // woken when anything above changes
} File;

typedef struct {
  _Atomic int simulator_turn;
  _Atomic int running; // the task that has the turn, or -1 for the simulator
  bool is_stopping;
  int cpu; // the one that the simulator was on when it gave up the turn
  Micros monotonic, wall;
  uint64_t random;
  int last_pid, task_limit;
  uint32_t outbox_size;
  TaskSet outbox_watchers;
  Task tasks[MAX_TASKS];
  File files[MAX_FILES];
  Process processes[MAX_TASKS];
  // Most of these pages are never touched, and so never allocated.
  char outbox[OUTBOX_SIZE];
  char inputs[MAX_FILES][INPUT_SIZE];
} Kernel;

// turns.c
int create_task(Kernel *kernel, int process);
void wake_task(Kernel *kernel, int task);
void wake_all(Kernel *kernel, TaskSet *tasks);
int next_runnable(Kernel *kernel, int after);
Micros next_deadline(Kernel *kernel);
void give_turn(Kernel *kernel, int task);
bool await_turn(_Atomic int *turn, const struct timespec *timeout);
void stay_on_cpu(int cpu);

// files.c
int create_file(Kernel *kernel, FileKind kind);
void release_file(Kernel *kernel, int file);
size_t append_input(Kernel *kernel, int file, const void *bytes, size_t size);
void emit(Kernel *kernel, EventKind kind, int file, int value, const void *bytes, size_t size);

// lifecycle.c
int create_process(Kernel *kernel, int parent);
void end_process(Kernel *kernel, int process);
void free_process(Kernel *kernel, int process);
void send_signal(Kernel *kernel, int process, int signal);

static inline uint64_t signal_bit(int signal) { return 1ULL << (signal - 1); }
