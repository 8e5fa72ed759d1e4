// Handles the real signals: trapped system calls, faults, and the timer that looks for spinning threads.
// A handler never runs the kernel itself. It changes the registers so that the thread enters the kernel afterwards.
#include "internal.h"
#include <sys/mman.h>
#include <ucontext.h>

#define SIGNAL_STACK_SIZE (64 << 10)
#define HAS_RESTORER 0x04000000
// The registers of x87 and SSE in the format of XSAVE.
#define FIRST_VECTOR 32
#define VECTORS_END 416

static siginfo_t fault;

static void on_fault(void) {
  deliver_fault(&fault);
}

// Whatever the kernel stack holds is dropped.
static void enter_kernel(Registers *registers, void (*function)(void)) {
  registers->rsp = (unsigned long)current->context.registers;
  registers->rbx = (unsigned long)function;
  registers->rip = (unsigned long)enter_function;
}

static void divert(Registers *registers, void (*function)(void)) {
  registers->flags &= PROGRAM_FLAGS;
  *current->context.registers = *registers;
  enter_kernel(registers, function);
}

static uint64_t hash_words(uint64_t hash, const void *words, size_t size) {
  for (size_t i = 0; i < size / sizeof hash; i++) hash = mix_bits(hash ^ ((const uint64_t *)words)[i]);
  return hash;
}

// Jcc, CMOVcc or SETcc.
static bool is_conditional(const uint8_t *code) {
  static const uint8_t operand_size = 0x66, branch_hint = 0x3e, rex = 0x40, short_jump = 0x70, escape = 0x0f;
  static const uint8_t move = 0x40, near_jump = 0x80, set = 0x90;
  while (*code == operand_size || *code == branch_hint || (*code & 0xf0) == rex) code++;
  if (*code != escape) return (*code & 0xf0) == short_jump;
  uint8_t group = code[1] & 0xf0;
  return group == move || group == near_jump || group == set;
}

static void on_step(Registers *registers, const uint8_t *vectors) {
  // Old releases of Go read the clock through the vsyscall page, which can only be executed.
  uint8_t first_byte;
  if (!copy_checked(&first_byte, (void *)registers->rip, 1)) return;
  uint64_t of_vectors = hash_words(0, vectors + FIRST_VECTOR, VECTORS_END - FIRST_VECTOR);
  SpinState state = {
      .registers = hash_words(of_vectors, registers, offsetof(Registers, flags)),
      .instruction = registers->rip,
      .place = hash_words(registers->rip, &registers->rsp, sizeof registers->rsp),
      .tests_flags = is_conditional((uint8_t *)registers->rip),
      .with_flags = hash_words(registers->flags & PROGRAM_FLAGS, registers, offsetof(Registers, flags)),
  };
  SpinStep step = follow_spin(state);
  if (step == SPIN_STEP_AGAIN) registers->flags |= TRAP_FLAG;
  if (step == SPIN_PREEMPT) divert(registers, preempt_spinner);
}

static void on_signal(int number, siginfo_t *info, ucontext_t *context) {
  Registers *registers = (Registers *)context->uc_mcontext.gregs;
  bool is_in_kernel = registers->rip >> 32 == KERNEL_CODE >> 32;
  if (number == SIGVTALRM) {
    if (!is_in_kernel && !(registers->flags & TRAP_FLAG) && suspects_spin()) registers->flags |= TRAP_FLAG;
    return;
  }
  registers->flags &= ~TRAP_FLAG;
  if (number == SIGTRAP && info->si_code == TRAP_TRACE) {
    if (!is_in_kernel) on_step(registers, (uint8_t *)context->uc_mcontext.fpregs);
  } else if (registers->rip == (unsigned long)copy_instruction) {
    registers->rip = (unsigned long)copy_failed;
  } else if (is_in_kernel) {
    bool is_bad_access = number == SIGSEGV || number == SIGBUS;
    if (!is_bad_access || !is_fault_of_caller((long)info->si_addr)) halt(HALT_FAULT, registers->rip - KERNEL_CODE);
    enter_kernel(registers, fail_call);
  } else if (number == SIGSYS) {
    if ((unsigned long)info->si_call_addr == VSYSCALL_GETTIMEOFDAY) patch_vsyscall_pointer((uint8_t *)registers->rip);
    patch_call_site((uint8_t *)registers->rip - SYSCALL_LENGTH, registers->rax);
    registers->rcx = registers->rip;
    registers->rip = (unsigned long)enter_system_call;
  } else if (number == SIGSEGV && info->si_code == SI_KERNEL && emulate_instruction(registers)) {
    divert(registers, maybe_preempt);
  } else if (number != SIGTRAP || !pass_breakpoint(registers)) {
    fault = *info;
    divert(registers, on_fault);
  }
}

void install_traps(void) {
  static const int numbers[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGVTALRM};
  stack_t stack = {.ss_sp = (void *)KERNEL_SIGNAL_STACK, .ss_size = SIGNAL_STACK_SIZE};
  HOST(mmap, stack.ss_sp, stack.ss_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1);
  HOST(sigaltstack, &stack);
  SignalAction action = {
      .handler = (unsigned long)on_signal,
      .flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | HAS_RESTORER,
      .restorer = (unsigned long)return_from_trap,
      .mask = SIGNAL_BIT(SIGVTALRM),
  };
  for (size_t i = 0; i < COUNT_OF(numbers); i++) HOST(rt_sigaction, numbers[i], &action, NULL, sizeof action.mask);
  uint64_t none = 0;
  HOST(rt_sigprocmask, SIG_SETMASK, &none, NULL, sizeof none);
}
