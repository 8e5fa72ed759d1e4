// Threads, processes, their memory and their signals.
#pragma once
#include "../core/core.h"

#define SIGNAL_COUNT 64
#define SIGNAL_BIT(number) (1UL << ((number) - 1))

typedef struct SignalTimer SignalTimer;
typedef struct File File;
typedef struct Descriptor Descriptor;

typedef struct {
  int number, code;
  int sender;  // a process or a timer
  long status; // of a child, or the value of a timer
} Signal;

typedef struct {
  uint64_t set;
  Signal details[SIGNAL_COUNT + 1];
} PendingSignals;

// How much of each area of an address space is in use.
typedef struct {
  size_t libraries, mappings, program_break;
  bool has_shared_files;
  Patches patches;
} Layout;

// An address space, which is one real process. After vfork, it has two users.
typedef struct {
  int users;
  bool exists;
  uint32_t has_turn; // a futex
  void *own_stack;
  int32_t *real_id; // in the mailbox, unless it is the first
  Layout layout;
} Space;

typedef struct Process {
  int id, group, session;
  struct Process *parent, *next;
  Space *space;
  Descriptor *descriptors;
  int descriptor_count;
  int descriptor_limit; // the soft RLIMIT_NOFILE
  SignalAction actions[SIGNAL_COUNT + 1];
  PendingSignals pending;
  Timer alarm;
  SignalTimer *timers;
  int vfork_caller; // the thread that waits for this process to exec or exit
  int exit_signal;
  bool has_exited;
  int status; // as wait reports it
} Process;

typedef enum { RUNNABLE, INTERRUPTIBLE, UNINTERRUPTIBLE } ThreadState;

typedef struct Thread {
  Context context; // `entry.S` needs this field first
  struct Thread *next;
  ThreadState state;
  const void *channel; // what it waits for
  Deadline deadline;
  long slack; // how late it may wake up
  long wake_result;
  uint32_t futex_bits;

  int id;
  Process *process;
  void *kernel_stack;
  int *id_to_set, *id_to_clear;
  long call;
  File *used_files[2];
  unsigned long calls_since_wait;
  unsigned yields, spins; // in a row

  uint64_t mask, saved_mask, awaited_signals;
  bool has_saved_mask;
  PendingSignals pending;
  stack_t signal_stack;
} Thread;

extern Thread *current, *threads;
extern Process *processes;
extern Space *first_space;

// scheduler.c
// Waits for `wake_all(channel)` or `wake`. Returns the result that `wake` gives, -ETIMEDOUT or -EINTR.
long block(const void *channel, Deadline deadline, ThreadState state);
void wake(Thread *thread, long result);
void wake_all(const void *channel);
void finish_call(int thread_id, long result);
void schedule(void);
void maybe_preempt(void);
void await_events(void);

// spins.c
typedef enum { SPIN_STEP_AGAIN, SPIN_PREEMPT, SPIN_NOT_FOUND } SpinStep;
void start_spin_timer(void);
// Called at each tick of that timer. Returns whether to single-step the thread.
bool suspects_spin(void);
// Called after each step, with a hash of the registers.
SpinStep follow_spin(uint64_t state);
void preempt_spinner(void);

// spaces.c
void create_first_space(void);
// The memory is copied by the next `switch_to`, which must be to a thread of the new space.
Space *copy_space(void);
void switch_to(Thread *thread);
_Noreturn void run_space(Space *space);

// threads.c
int next_id(void);
Thread *create_thread(Process *process, int id, void (*first)(void));
Thread *find_thread(int id);
void end_other_threads(void);
_Noreturn void end_thread(void);

// lifecycle.c
Process *find_process(int id);
Process *fork_process(bool shares_memory);
void start_process(int id, bool prints);
// The part of exec that discards the old program.
void clear_process(void);
_Noreturn void end_process(int status);
void reap(Process *process);
Signal exit_signal_of(const Process *process);

// memory.c
long map_memory(unsigned long address, size_t size, int protection, int flags, int real_descriptor, long offset);
void clear_memory(void);

// futex.c
long wake_futex(const void *address, int count, uint32_t bits);

// signals.c
void signal_process(Process *process, Signal signal);
void signal_thread(Thread *thread, Signal signal);
void signal_from_outside(int process_id, int number);
bool is_ignored(const Process *process, int number);
uint64_t pending_signals(void);
// Removes a pending signal that is in the set. Its number is 0 if there is none.
Signal take_signal(uint64_t set);
siginfo_t describe_signal(Signal signal);
void set_signal_mask(uint64_t mask);
// Replaces the mask until the current call returns, unless `mask` is null.
void mask_during_call(const uint64_t *mask);
stack_t describe_signal_stack(void);
void deliver_signals(bool may_restart);
void deliver_fault(const siginfo_t *info);

// signal-timers.c
void delete_signal_timers(void);

// ../core/filter.c
void install_filter(void);
