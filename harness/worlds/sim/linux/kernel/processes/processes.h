// Threads, processes, their memory and their signals.
#pragma once
#include "../core/core.h"
#include <sys/resource.h>

// Processes without a parent seem to be children of an init process.
#define INIT_ID 1
// That of the container's command. See `container.ts`.
#define MAIN_ID 7

#define SIGNAL_COUNT 64
#define SIGNAL_BIT(number) (1UL << ((number) - 1))
#define ALL_SIGNALS (~0UL)

typedef struct SignalTimer SignalTimer;
typedef struct QueuedSignal QueuedSignal;
typedef struct Segment Segment;
typedef struct SemaphoreCall SemaphoreCall;
typedef struct AioContext AioContext;
typedef struct File File;
typedef struct Descriptor Descriptor;

typedef struct {
  int number, code;
  int sender;  // a process or a timer
  long status; // of a child, or the value of a timer
  union {
    unsigned uid; // of the sender
    int overruns;
  };
} Signal;

typedef struct {
  uint64_t set;
  QueuedSignal *first;
} PendingSignals;

// How much of each area of an address space is in use.
typedef struct {
  size_t low_mappings, libraries, mappings, program_break;
  bool has_shared_files;
  Patches patches;
  const Breakpoints *breakpoints;
  uint8_t *program_base;
} Layout;

// Shared memory without a file. Each region that shows it has a reference.
typedef struct {
  int references;
  long offset;
  size_t size;
  Segment *segment; // if it is System V's
} SharedMemory;

// A shared mapping.
typedef struct Region {
  unsigned long start, end;
  int real_descriptor;
  long offset;
  SharedMemory *memory; // null for a file
  struct Region *next;
} Region;

// What identifies a futex: a space and an address, or a real descriptor and an offset.
typedef struct {
  long memory, offset;
} FutexKey;

// A timer of setitimer.
typedef struct {
  Timer timer;
  struct Process *process;
  int signal;
} Alarm;

// An address space, which is one real process. After vfork, it has two users.
typedef struct {
  int users;
  bool is_copy, exists;
  uint32_t has_turn; // a futex
  void *own_stack;
  int32_t *real_id; // in the mailbox, unless it is the first
  Layout layout;
  Region *regions;
} Space;

typedef struct Process {
  int id, group, session;
  struct Process *parent, *next;
  int parent_thread, parent_death_signal;
  bool is_subreaper, has_own_program;
  unsigned uid, gid; // the effective ones
  long cpu_time, children_cpu_time;
  Space *space;
  Descriptor *descriptors;
  int descriptor_count;
  int descriptor_limit; // the soft RLIMIT_NOFILE
  SignalAction actions[SIGNAL_COUNT + 1];
  PendingSignals pending;
  Alarm alarms[ITIMER_PROF + 1];
  SignalTimer *timers;
  AioContext *aio_contexts;
  int vfork_caller; // the thread that waits for this process to exec or exit
  int exit_signal;
  int stop_signal;        // 0 unless it is stopped
  bool was_told_to_abort; // another process has sent it SIGABRT
  bool has_exited;
  int status; // as wait reports it. Before the exit, it is 0 unless there is a stop or a continuation to report.
} Process;

typedef enum { RUNNABLE, INTERRUPTIBLE, UNINTERRUPTIBLE } ThreadState;

typedef struct Thread {
  Context context; // `entry.S` needs this field first
  struct Thread *next;
  ThreadState state;
  bool is_stopped;
  const void *channel; // what it waits for
  Deadline deadline;
  long slack; // how late it may wake up
  long wake_result;
  FutexKey futex;
  uint32_t futex_bits;
  SemaphoreCall *semaphore_call;

  int id;
  Process *process;
  void *kernel_stack;
  int *id_to_set, *id_to_clear;
  const void *robust_list;
  char name[16]; // empty if it is the one that exec has given to the process
  long cpu_time;
  long call;
  bool is_in_call;
  File *used_files[2];
  unsigned long calls_since_wait;
  unsigned yields, spins, readings; // in a row
  bool counts_in_spin;              // whether its registers changed in the last of those spins

  uint64_t mask, saved_mask, awaited_signals;
  bool has_saved_mask;
  PendingSignals pending;
  stack_t signal_stack;
} Thread;

extern Thread *current, *threads;
extern Process *processes;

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
typedef struct {
  // Hashes of the general and vector registers, and of the general ones with the flags.
  uint64_t registers, with_flags;
  uint64_t instruction; // the instruction pointer
  uint64_t place;       // a hash of the instruction pointer and the stack pointer
  bool tests_flags;     // whether the next instruction is a conditional one
} SpinState;
void start_spin_timer(void);
// Called at each tick of that timer. Returns whether to single-step the thread.
bool suspects_spin(void);
// Called after each step.
SpinStep follow_spin(SpinState state);
void preempt_spinner(void);

// spaces.c
Space *create_space(void);
// The memory is copied by the next `switch_to`, which must be to a thread of the new space.
Space *copy_space(void);
void switch_to(Thread *thread);
// The life of every real process, starting with the current thread.
_Noreturn void run_spaces(void);

// threads.c
int next_id(void);
Thread *create_thread(Process *process, int id, void (*first)(void));
Thread *find_thread(int id);
void end_other_threads(void);
_Noreturn void end_thread(void);

// lifecycle.c
Process *find_process(int id);
// An ID of 0 means the current process.
Process *process_or_own(int id);
Process *fork_process(bool shares_memory);
void start_process(int id, bool prints, bool has_input);
// The part of exec that discards the old program.
void clear_process(void);
_Noreturn void end_process(int status);

// family.c
// `selector` is the first argument of waitpid or kill.
bool is_selected(const Process *process, int selector);
Signal status_signal_of(const Process *process);
// Tells the parent. The process may be gone afterwards.
void report_exit(Process *process);
void pass_on_children(const Thread *thread, int heir);
void orphan_children(const Process *parent);

// groups.c
void stop_process(Process *process, int number);
// The signal is SIGCONT or SIGKILL.
void continue_process(Process *process, int number);
// Ends the stop of a group that has lost the last parent that could have continued it.
void hang_up_if_stopped(int group);

// inside.c
// The result is the ID of the real process, or 0.
void list_registers(int process_id);
void isolate_process(int process_id, int signal);

// attributes.c
void learn_identity(void);

// usage.c
bool is_cpu_clock(clockid_t clock);
// Returns a clock that means the same to every thread of the process.
clockid_t pin_clock(clockid_t clock);
// Returns -EINVAL if its thread or process does not exist.
long read_cpu_clock(clockid_t clock);
void describe_usage(struct rusage *usage, long cpu_time);

// memory.c
long map_memory(unsigned long address, size_t size, int protection, int flags, int real_descriptor, long offset);
long map_shared_memory(SharedMemory *memory, unsigned long address, size_t size, int protection, int flags);
long unmap_memory(unsigned long address, size_t size);
void clear_memory(void);

// regions.c
SharedMemory *create_shared_memory(size_t size);
void release_shared_memory(SharedMemory *memory);
void add_region(Space *space, Region model);
Region part_of_region(const Region *region, unsigned long start, unsigned long end);
void copy_regions(Space *to, const Space *from);
// These two act on the current space.
const Region *find_region(unsigned long address);
void remove_regions(unsigned long start, unsigned long end);

// segments.c
void note_detachment(Segment *segment);
bool has_segments(void);

// semaphores.c
void undo_semaphores(void);
bool has_semaphores(void);

// futex.c
FutexKey futex_key(const void *address, bool is_private);
long wake_futex(FutexKey key, int count, uint32_t bits);
long await_futex(FutexKey key, Deadline deadline, uint32_t bits);
// If the thread waits for a futex, it repeats its call.
void leave_futex(Thread *thread);

// futex-owners.c
long try_futex(int *word);
long lock_futex(int *word, FutexKey key, Deadline deadline);
long unlock_futex(int *word, FutexKey key);
// Marks the robust mutexes of a thread of the current process as having lost their owner.
void abandon_futexes(Thread *thread);

// signal-queues.c
void add_pending(PendingSignals *pending, Signal signal);
// Removes the lowest signal that is in the set. Its number is 0 if there is none.
Signal take_pending(PendingSignals *pending, uint64_t set);
void drop_pending(PendingSignals *pending, uint64_t set);
// From the process and all its threads.
void discard_signals(Process *process, uint64_t set);

// signal-sending.c
// A signal from the current process.
Signal own_signal(int number, int code);

// signals.c
void signal_process(Process *process, Signal signal);
void signal_thread(Thread *thread, Signal signal);
void signal_from_outside(int process_id, int number);
bool is_ignored(const Process *process, int number);
uint64_t pending_signals(void);
// Removes a pending signal that is in the set. Its number is 0 if there is none.
Signal take_signal(uint64_t set);
siginfo_t describe_signal(Signal signal);
// Wakes other threads for the signals of the process that the current one will not take.
void pass_on_signals(uint64_t set);
void set_signal_mask(uint64_t mask);
// Replaces the mask until the current call returns, unless `mask` is null.
void mask_during_call(const uint64_t *mask);
stack_t describe_signal_stack(void);
void deliver_signals(bool may_restart);
void deliver_fault(const siginfo_t *info);

// signal-timers.c
void delete_signal_timers(void);
void note_overruns(Signal taken);

// ../files/aio.c
void destroy_aio_contexts(void);

// ../core/filter.c
void install_filter(void);
