// Creates and ends threads, including the first thread of a child process.
#include "../files/files.h"
#include <linux/futex.h>
#include <sched.h>

#define KERNEL_STACK_SIZE (32 << 10)
// The simulator numbers the processes that it starts.
#define FIRST_ID (MAIN_ID + 1)

#define ID_FLAGS (CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID)
#define SHARING_FLAGS (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND)
#define THREAD_FLAGS (CLONE_THREAD | SHARING_FLAGS | CLONE_SYSVSEM | CLONE_DETACHED)
#define PROCESS_FLAGS (CLONE_VM | CLONE_VFORK | CSIGNAL)
#define NAMESPACE_FLAGS                                                                                                \
  (CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET)

Thread *threads;

int next_id(void) {
  static int used;
  return FIRST_ID + used++;
}

Thread *create_thread(Process *process, int id, void (*first)(void)) {
  Thread *thread = allocate(sizeof *thread);
  thread->id = id;
  thread->process = process;
  thread->kernel_stack = allocate(KERNEL_STACK_SIZE);
  create_context(&thread->context, (char *)thread->kernel_stack + KERNEL_STACK_SIZE, first);
  // The oldest thread comes first, so a process's signals go to its main thread if possible.
  Thread **end = &threads;
  while (*end != NULL) end = &(*end)->next;
  *end = thread;
  return thread;
}

Thread *find_thread(int id) {
  Thread *thread = threads;
  while (thread != NULL && thread->id != id) thread = thread->next;
  return thread;
}

static Thread *find_sibling(void) {
  Thread *thread = threads;
  while (thread != NULL && (thread == current || thread->process != current->process)) thread = thread->next;
  return thread;
}

// A thread that removes itself still needs its stack, so each is freed when the next one is removed.
static void remove_thread(Thread *thread) {
  static Thread *removed;
  release_used_files(thread);
  drop_pending(&thread->pending, ALL_SIGNALS);
  UNLINK(threads, thread, next);
  if (removed != NULL) {
    deallocate(removed->kernel_stack, KERNEL_STACK_SIZE);
    deallocate(removed, sizeof *removed);
  }
  removed = thread;
}

void end_other_threads(void) {
  for (Thread *thread = find_sibling(); thread != NULL; thread = find_sibling()) {
    remove_thread(thread);
    abandon_futexes(thread);
    pass_on_children(thread, current->id);
  }
}

void end_thread(void) {
  current->is_in_call = false;
  remove_thread(current);
  schedule();
  __builtin_trap();
}

static void begin_clone(void) {
  if (current->id_to_set != NULL) copy_checked(current->id_to_set, &current->id, sizeof current->id);
  set_result(&current->context, 0);
  deliver_signals(false);
}

SYSCALL(clone, unsigned flags, unsigned long stack, int *parent_id, int *child_id, unsigned long thread_pointer) {
  bool is_thread = flags & CLONE_THREAD;
  unsigned unknown = flags & ~(ID_FLAGS | (is_thread ? THREAD_FLAGS : PROCESS_FLAGS));
  // A container may not create these either.
  if (flags & NAMESPACE_FLAGS) return -EPERM;
  if (unknown != 0) return missing("flags", unknown, EINVAL);
  if (is_thread && (flags & SHARING_FLAGS) != SHARING_FLAGS) return missing("flags", flags, EINVAL);
  if ((flags & CSIGNAL) > SIGNAL_COUNT) return -EINVAL;

  Process *process = is_thread ? current->process : fork_process(flags & CLONE_VM);
  int id = is_thread ? next_id() : process->id;
  Thread *child = create_thread(process, id, begin_clone);
  inherit_context(&child->context, &current->context, stack);
  child->mask = current->mask;
  memcpy(child->name, current->name, sizeof child->name);
  if (flags & CLONE_SETTLS) child->context.thread_pointer = thread_pointer;
  if (flags & CLONE_PARENT_SETTID) copy_checked(parent_id, &id, sizeof id);
  if (flags & CLONE_CHILD_SETTID) child->id_to_set = child_id;
  if (flags & CLONE_CHILD_CLEARTID) child->id_to_clear = child_id;
  if (is_thread) return id;

  process->exit_signal = flags & CSIGNAL;
  child->signal_stack = current->signal_stack;
  if (flags & CLONE_VFORK) {
    process->vfork_caller = current->id;
    current->state = UNINTERRUPTIBLE;
    current->deadline = NEVER;
  }
  switch_to(child);
  return id;
}

SYSCALL(fork, void) {
  return sys_clone(SIGCHLD, 0, NULL, NULL, 0);
}

SYSCALL(vfork, void) {
  return sys_clone(CLONE_VM | CLONE_VFORK | SIGCHLD, 0, NULL, NULL, 0);
}

SYSCALL(exit_group, int code) {
  end_process((code & 0xff) << 8);
}

SYSCALL(exit, int code) {
  const Thread *heir = find_sibling();
  if (heir == NULL) return sys_exit_group(code);
  abandon_futexes(current);
  pass_on_children(current, heir->id);
  pass_on_signals(ALL_SIGNALS);
  int *id = current->id_to_clear;
  if (id != NULL && copy_checked(id, &(int){0}, sizeof *id)) {
    wake_futex(futex_key(id, false), 1, FUTEX_BITSET_MATCH_ANY);
  }
  end_thread();
}

SYSCALL(set_tid_address, int *address) {
  current->id_to_clear = address;
  return current->id;
}

SYSCALL(gettid, void) {
  return current->id;
}
