// Switches between threads. Each address space is a real process, which sleeps unless one of its threads is current.
// Kernel stacks are shared memory, so a real process sleeps, forks and exits on the stack that the host gave it.
#include "processes.h"
#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>

// It never has a program, so that an empty space can be forked from it, however large the others are. It lasts as
// long as the machine, because the simulator reaches mapped files through its descriptors.
static Space *first_space;
static Space *running;
static long simulator_id;

Space *create_space(void) {
  return allocate(sizeof(Space));
}

Space *copy_space(void) {
  Space *space = create_space();
  space->is_copy = true;
  space->layout = running->layout;
  copy_regions(space, running);
  return space;
}

void switch_to(Thread *thread) {
  // A kernel stack starts as zeros, and must never be full.
  ASSERT(*(long *)current->kernel_stack == 0);
  Context *previous = &current->context;
  save_context(previous);
  current = thread;
  if (thread->process->space == running) {
    load_context(&thread->context);
    switch_stack(&previous->stack_pointer, thread->context.stack_pointer);
  } else {
    switch_stack(&previous->stack_pointer, running->own_stack);
  }
}

// Returns true in the new process. It is a child of the simulator, and ends with it.
static bool fork_real_process(Space *space) {
  space->real_id = place_for_fork();
  long id = HOST(clone, CLONE_PARENT | CLONE_FILES | CLONE_PARENT_SETTID | SIGCHLD, 0, space->real_id);
  if (id < 0) halt(HALT_EXHAUSTED, -id);
  if (id > 0) return false;
  HOST(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (HOST(getppid, 0) != simulator_id) HOST(exit_group, 1);
  start_spin_timer();
  return true;
}

// Lets `next` run. Returns the space of this real process when it has the turn.
static Space *hand_over(Space *own, Space *next) {
  // Once the other process runs, this one must not touch the kernel's state.
  bool is_unused = own->users == 0 && own != first_space;
  own->has_turn = false;
  if (is_unused) {
    ASSERT(own->regions == NULL);
    *own->real_id = 0;
    deallocate(own, sizeof *own);
  }

  if (!next->exists && !next->is_copy && own != first_space) next = first_space;
  if (next->exists) {
    __atomic_store_n(&next->has_turn, true, __ATOMIC_RELEASE);
    HOST(futex, &next->has_turn, FUTEX_WAKE, 1);
  } else {
    next->exists = true;
    if (fork_real_process(next)) return next;
  }
  if (is_unused) HOST(exit_group, 0);
  while (!__atomic_load_n(&own->has_turn, __ATOMIC_ACQUIRE)) HOST(futex, &own->has_turn, FUTEX_WAIT, false);
  return own;
}

void run_spaces(void) {
  simulator_id = HOST(getppid, 0);
  first_space = create_space();
  first_space->exists = true;
  for (Space *space = first_space;;) {
    space = hand_over(space, current->process->space);
    if (space == first_space) continue;
    ASSERT(space == current->process->space);
    running = space;
    load_context(&current->context);
    switch_stack(&space->own_stack, current->context.stack_pointer);
  }
}
