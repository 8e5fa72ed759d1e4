// The registers of a thread, and the calling convention of system calls.
#include "internal.h"
#include <asm/prctl.h>

// x87, SSE, AVX and AVX-512.
#define VECTOR_COMPONENTS 0xe7

typedef struct {
  unsigned long r15, r14, r13, r12, rbp;
  void (*rbx)(void);
  const void *return_address;
} SwitchFrame;

// An empty header resets all components. Only MXCSR is read, whose default is 0x1f80.
static const Vectors initial_vectors = {{[24] = 0x80, [25] = 0x1f}};

static void load_thread_pointer(unsigned long address) {
  __asm__ volatile("wrfsbase %0" : : "r"(address));
}

void save_vectors(Vectors *vectors) {
  __asm__ volatile("xsave64 %0" : "+m"(*vectors) : "a"(VECTOR_COMPONENTS), "d"(0));
}

void load_vectors(const Vectors *vectors) {
  __asm__ volatile("xrstor64 %0" : : "m"(*vectors), "a"(VECTOR_COMPONENTS), "d"(0));
}

void create_context(Context *context, void *stack_top, void (*first)(void)) {
  context->vectors = (Vectors *)stack_top - 1;
  context->registers = (Registers *)context->vectors - 1;
  SwitchFrame *frame = (SwitchFrame *)context->registers - 1;
  *frame = (SwitchFrame){.rbx = first, .return_address = enter_function};
  context->stack_pointer = frame;
  *context->vectors = initial_vectors;
}

void inherit_context(Context *child, const Context *parent, unsigned long stack) {
  *child->registers = *parent->registers;
  if (stack != 0) child->registers->rsp = stack;
  child->thread_pointer = parent->thread_pointer;
  save_vectors(child->vectors);
}

void reset_context(Context *context, unsigned long entry, unsigned long stack) {
  *context->registers = (Registers){.rip = entry, .rsp = stack};
  context->thread_pointer = 0;
  *context->vectors = initial_vectors;
  load_context(context);
}

void save_context(Context *context) {
  save_vectors(context->vectors);
}

void load_context(const Context *context) {
  load_vectors(context->vectors);
  load_thread_pointer(context->thread_pointer);
}

void get_arguments(const Context *context, long arguments[6]) {
  const Registers *registers = context->registers;
  arguments[0] = registers->rdi;
  arguments[1] = registers->rsi;
  arguments[2] = registers->rdx;
  arguments[3] = registers->r10;
  arguments[4] = registers->r8;
  arguments[5] = registers->r9;
}

void set_result(Context *context, long result) {
  context->registers->rax = result;
}

void repeat_call(Context *context, long number) {
  context->registers->rax = number;
  context->registers->rip -= SYSCALL_LENGTH;
}

unsigned long stack_of(const Context *context) {
  return context->registers->rsp;
}

SYSCALL(arch_prctl, int operation, unsigned long address) {
  switch (operation) {
  case ARCH_SET_FS:
    current->context.thread_pointer = address;
    load_thread_pointer(address);
    return 0;
  case ARCH_GET_FS:
    *(unsigned long *)address = current->context.thread_pointer;
    return 0;
  case ARCH_SET_GS:
  case ARCH_GET_GS:
    return missing("operation", operation, EINVAL);
  default:
    // The others are for features that the simulated processor does not have.
    return -EINVAL;
  }
}
