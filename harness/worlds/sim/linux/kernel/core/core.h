// What every part of the kernel uses. There is no C library: its headers only supply types and constants.
//
// All variables and the heap are shared by the real processes of one machine, of which one runs at a time. So nothing
// needs a lock, and state changes only when a thread blocks or asks the simulator.
#pragma once
#include "../x86-64/arch.h"
#include "protocol.h"
#include <errno.h>
#include <limits.h>
#include <sys/time.h>
#include <time.h>

#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))
#define COUNT_OF(array) (sizeof(array) / sizeof *(array))
#define ROUND_UP(value, unit) (((value) + (unit) - 1) / (unit) * (unit))

// States an invariant of the kernel, which no program can break. A failure ends the run as a bug of the simulator.
#define ASSERT(condition) (__builtin_expect(!(condition), 0) ? fail_assertion(__FILE__, __LINE__) : (void)0)

// Removes an item from the singly linked list that contains it.
#define UNLINK(head, item, next)                                                                                       \
  do {                                                                                                                 \
    __typeof__(item) *link = &(head);                                                                                  \
    for (; *link != (item); link = &(*link)->next) ASSERT(*link != NULL);                                              \
    *link = (item)->next;                                                                                              \
  } while (0)

// dispatch.c

typedef struct {
  long number;
  void (*handler)(void);
  const char *parameters;
} Syscall;

// Defines a system call of the program. It returns a result, or an error as a negative number.
#define SYSCALL(name, ...)                                                                                             \
  static long sys_##name(__VA_ARGS__);                                                                                 \
  static const Syscall entry_##name                                                                                    \
      __attribute__((used, aligned(8), section("syscalls"))) = {SYS_##name, (void (*)(void))sys_##name, #__VA_ARGS__}; \
  static long sys_##name(__VA_ARGS__)

// Returned by an interrupted call that SA_RESTART repeats. The program sees EINTR otherwise.
#define ERESTARTSYS 512
// Returned by one that is always repeated.
#define ERESTARTNOINTR 513

typedef struct {
  long values[6];
} Values;

extern unsigned long call_count;
void register_syscalls(void);
// Runs the handler of a system call, wherever it is.
long perform_call(unsigned long number, Values arguments);
// Whether a fault of the kernel at this address comes from an invalid pointer in the current call.
bool is_fault_of_caller(unsigned long address);
// Ends that call with EFAULT, in place of its handler. So a handler must read a pointer before it changes any state.
void fail_call(void);

// library.c

void *memcpy(void *to, const void *from, size_t size);
void *memset(void *to, int byte, size_t size);
int memcmp(const void *one, const void *other, size_t size);
size_t strlen(const char *text);
// The length of a string of the program, or an error.
long measure_string(const char *address, long limit);
uint64_t mix_bits(uint64_t value);
void seed_random(uint64_t seed);
uint32_t random_below(uint32_t limit);

// heap.c

// A queue of bytes.
typedef struct {
  uint8_t *bytes;
  size_t start, size, capacity;
} Buffer;

void create_heap(void);
// Returns zeroed memory. Halts the machine if there is none.
void *allocate(size_t size) __attribute__((returns_nonnull));
void deallocate(void *block, size_t size);
// Adds `size` bytes, and returns them for the caller to fill.
void *buffer_extend(Buffer *buffer, size_t size);
void *buffer_front(const Buffer *buffer);
void buffer_drop(Buffer *buffer, size_t size);
void buffer_free(Buffer *buffer);

// link.c

// The most data that one record carries.
#define MAX_CHUNK ((size_t)1 << 20)

#define VALUES(...) ((Values){{__VA_ARGS__}})
#define NOTIFY(type, ...) add_notice(type, VALUES(__VA_ARGS__), 0)

void open_mailbox(void);
// A place in the mailbox for the ID of a new real process. Halts the machine if there is none.
int32_t *place_for_fork(void);
uint8_t *reached_flag(size_t number);
// The caller fills the record's `size` bytes.
Record *add_notice(Notice type, Values values, size_t size);
// Takes back the last notice.
void cancel_notice(const Record *notice);
// Sends the notices, and obeys commands until one ends the wait. That one is valid until the next call.
const Record *ask_simulator(void);
void flush_if_large(void);
// Reports a part of the current call that is not simulated, and returns `-error`.
long missing(const char *what, long value, int error);
// Ends the run.
_Noreturn void halt(HaltReason reason, long detail);
_Noreturn void fail_assertion(const char *file, int line);
// Sends one notice and holds back the others, so that the simulation cannot tell that the kernel has paused.
void send_alone(Notice type, Values values, const void *bytes, size_t size);

// log.c

// The value of each is a system call, its result, a signal, a wait status, or nothing.
typedef enum { LOG_CALL, LOG_RETURN, LOG_SIGNAL, LOG_EXIT, LOG_SPIN } LogEvent;

#define LOG(event, value) (settings.logs_calls ? send_to_log(event, value) : (void)0)

void send_to_log(LogEvent event, long value);

// commands.c

typedef struct {
  uint32_t ip;
  long epoch;
  // Per million system calls.
  uint32_t switch_rate, stall_rate;
  bool logs_calls;
} Settings;

extern Settings settings;
void obey(const Record *command);

// forward.c

// Lets the simulator perform a system call.
long forward(long number, Values arguments);
long forward_current_call(void);
// The same without waiting for its result.
void defer_current_call(void);
// The result in a reply, which may be one to wait for.
long await_result(const Record *reply);

// clocks.c

#define MICROSECOND 1000L
#define MILLISECOND 1000000L
#define SECOND 1000000000L

// A deadline on the wall clock moves when that clock jumps.
typedef struct {
  long time;
  clockid_t clock;
} Deadline;

#define NEVER ((Deadline){LONG_MAX, CLOCK_MONOTONIC})

// The monotonic clock in nanoseconds, which may be slightly ahead of the simulator's.
extern long now, simulator_now;
void set_clocks(long monotonic, long wall);
long read_clock(clockid_t clock);
bool is_valid_clock(clockid_t clock);
bool is_valid_time(const struct timespec *time);
long from_timespec(struct timespec time);
long from_timeval(struct timeval time);
struct timespec to_timespec(long time);
struct timeval to_timeval(long time);
Deadline after(long duration);
// A null pointer and a negative number mean no deadline.
Deadline after_timespec(const struct timespec *duration);
Deadline at_timespec(const struct timespec *time, clockid_t clock);
Deadline after_milliseconds(int duration);
long due_time(Deadline deadline);
long time_left(Deadline deadline);

// timers.c

typedef struct Timer {
  Deadline deadline;
  long interval;
  bool is_armed;
  void (*fire)(void *owner, long expirations);
  void *owner;
  struct Timer *next;
} Timer;

// The flag is TIMER_ABSTIME. `previous` may be null.
long set_timer(Timer *timer, clockid_t clock, int flags, struct itimerspec setting, struct itimerspec *previous);
void disarm_timer(Timer *timer);
struct itimerspec describe_timer(const Timer *timer);
// Fires the timers that are due, and returns the time of the next one.
long fire_timers(void);
// Fires those on a clock of CPU time.
void fire_cpu_timers(void);
