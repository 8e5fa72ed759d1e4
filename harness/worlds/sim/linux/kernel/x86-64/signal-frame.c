// What a signal handler finds on its stack. Runtimes read and change it, so it has Linux's layout.
#include "internal.h"

// A function may use this much below its stack pointer.
#define RED_ZONE 128

typedef struct {
  unsigned long flags, link;
  stack_t signal_stack;
  Registers registers;
  unsigned long segments, error, trap, old_mask;
  void *fault_address;
  Vectors *vectors;
  unsigned long reserved[8];
  uint64_t mask;
} UserContext;

typedef struct {
  unsigned long return_address;
  UserContext context;
  siginfo_t info;
} Frame;

bool enter_handler(const SignalAction *action, const siginfo_t *info, uint64_t mask_to_restore) {
  Registers *registers = current->context.registers;
  stack_t stack = describe_signal_stack();
  bool changes_stack = (action->flags & SA_ONSTACK) && stack.ss_flags == 0;
  unsigned long top = changes_stack ? (unsigned long)stack.ss_sp + stack.ss_size : registers->rsp - RED_ZONE;
  Vectors *vectors = (Vectors *)((top - sizeof(Vectors)) & -_Alignof(Vectors));
  // Aligned as after a call.
  Frame *frame = (Frame *)((((unsigned long)vectors - sizeof(Frame)) & -16UL) - 8);

  Frame content = {.return_address = action->restorer, .info = *info};
  // The error code of a fault stays 0, because it tells whether the host had the page in memory.
  content.context = (UserContext){
      .signal_stack = stack,
      .registers = *registers,
      .fault_address = info->si_addr,
      .vectors = vectors,
      .mask = mask_to_restore,
  };
  save_context(&current->context);
  if (!copy_checked(vectors, current->context.vectors, sizeof *vectors)) return false;
  if (!copy_checked(frame, &content, sizeof content)) return false;

  registers->rip = action->handler;
  registers->rsp = (unsigned long)frame;
  registers->rdi = info->si_signo;
  registers->rsi = (unsigned long)&frame->info;
  registers->rdx = (unsigned long)&frame->context;
  registers->rax = 0;
  registers->flags &= ~DIRECTION_FLAG;
  return true;
}

SYSCALL(rt_sigreturn, void) {
  Registers *registers = current->context.registers;
  const UserContext *context = (UserContext *)registers->rsp;
  // An invalid frame is not an error that the call could return.
  current->is_in_call = false;
  UserContext saved;
  Vectors vectors;
  if (!copy_checked(&saved, context, sizeof saved)) end_process(SIGSEGV);
  if (!copy_checked(&vectors, saved.vectors, sizeof vectors)) end_process(SIGSEGV);
  *registers = saved.registers;
  registers->flags &= PROGRAM_FLAGS;
  load_vectors(&vectors);
  set_signal_mask(saved.mask);
  return registers->rax;
}
