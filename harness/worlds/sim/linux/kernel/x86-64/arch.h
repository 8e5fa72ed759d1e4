// All that the rest of the kernel knows about the processor.
#pragma once
#include <linux/audit.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>

// The headers of Linux 5.10 lack it.
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif

#define PAGE 4096UL
#define SECCOMP_ARCH AUDIT_ARCH_X86_64

// The kernel chooses every address, so none depends on the host's address randomization.
#define LOW_AREA 0x40000000UL // for MAP_32BIT
#define LOW_AREA_END 0x80000000UL
#define LIBRARY_AREA 0x100000000000UL
#define MAPPING_AREA 0x110000000000UL
#define BREAK_AREA 0x5e0000000000UL
// `x86-64.ts` puts the first stack below this address, and links the kernel at it.
#define KERNEL_CODE 0x600000000000UL
#define KERNEL_HEAP 0x601000000000UL
#define KERNEL_MAILBOX 0x602000000000UL
#define KERNEL_SIGNAL_STACK 0x603000000000UL
#define KERNEL_END 0x604000000000UL

// In the order of a signal frame.
typedef struct {
  unsigned long r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rax, rcx, rsp, rip, flags;
} Registers;

// The format of XSAVE, up to AVX-512.
typedef struct {
  _Alignas(64) uint8_t bytes[2688];
} Vectors;

// The kernel uses no vector registers, so they are saved only when another thread runs.
typedef struct {
  Registers *registers; // the program's, at the top of the kernel stack. `entry.S` needs this field first.
  void *stack_pointer;
  unsigned long thread_pointer;
  Vectors *vectors; // above the registers, so that the threads that the scheduler walks through are small
} Context;

typedef struct {
  unsigned long handler, flags, restorer;
  uint64_t mask;
} SignalAction;

// How many trampolines an address space has in each pool.
typedef struct {
  unsigned used[2];
} Patches;

typedef struct Breakpoints Breakpoints;

typedef struct {
  bool is_masked;
  uint32_t basic_ecx, basic_edx, structured_ebx, extended_ecx;
} CpuFeatures;

// Makes a real system call. Missing arguments are 0.
#define HOST(name, ...) HOST_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define HOST_PADDED(number, a, b, c, d, e, f, ...)                                                                     \
  host_call((long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f), number)

// breakpoints.c
void set_breakpoints(uint8_t *base, size_t first_flag, const void *offsets, size_t size);

// entry.S
long host_call(long, long, long, long, long, long, long number);
// Returns false if an address is invalid.
bool copy_checked(void *to, const void *from, size_t size);
void switch_stack(void **save, void *load);

// context.c
// The thread will call `first` in the kernel, and then continue in the program.
void create_context(Context *context, void *stack_top, void (*first)(void));
// Copies the running thread's registers. `stack` may be 0.
void inherit_context(Context *child, const Context *parent, unsigned long stack);
void reset_context(Context *context, unsigned long entry, unsigned long stack);
void save_context(Context *context);
void load_context(const Context *context);
void get_arguments(const Context *context, long arguments[6]);
void set_result(Context *context, long result);
void repeat_call(Context *context, long number);
unsigned long stack_of(const Context *context);

// signal-frame.c
// Lets the thread continue in a handler. Returns false if its stack has no room.
bool enter_handler(const SignalAction *action, const siginfo_t *info, uint64_t mask_to_restore);

// traps.c
void install_traps(void);

// cpu.c
CpuFeatures mask_cpu(void);

// What this folder calls.
_Noreturn void boot(void);
void on_system_call(long number);
