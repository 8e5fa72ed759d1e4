// The code that C cannot express: entering and leaving the kernel, and switching stacks.
#include <asm/unistd.h>

#define LABEL(name) .globl name; name:
// Offsets in `Registers`.
#define SAVED_RIP 128
#define SAVED_FLAGS 136

        .text
LABEL(_start)
        call    boot

// Takes the place of the instruction `syscall`: rcx has the return address, and r11 is free.
// It must not touch the program's stack, which may be tiny.
LABEL(enter_system_call)
        mov     %rsp, %r11
        mov     current(%rip), %rsp
        mov     (%rsp), %rsp
        lea     SAVED_FLAGS+8(%rsp), %rsp
        pushf
        push    %rcx
        push    %r11
        .irp    name, rcx, rax, rdx, rbx, rbp, rsi, rdi, r15, r14, r13, r12, r11, r10, r9, r8
        push    %\name
        .endr
        mov     %eax, %edi
        lea     on_system_call(%rip), %rbx

// Calls the function in rbx, and then returns to the program, whose registers rsp points to.
LABEL(enter_function)
        cld
        call    *%rbx
        mov     SAVED_RIP(%rsp), %rax
        mov     %rax, return_address(%rip)
        pushq   SAVED_FLAGS(%rsp)
        popf
        .irp    name, r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rax, rcx, rsp
        pop     %\name
        .endr
        jmp     *return_address(%rip)

// Takes the place of the function in the vsyscall page.
LABEL(call_gettimeofday)
        pop     %rcx
        mov     $__NR_gettimeofday, %eax
        jmp     enter_system_call

// What this pushes is `SwitchFrame` in context.c.
LABEL(switch_stack)
        .irp    name, rbx, rbp, r12, r13, r14, r15
        push    %\name
        .endr
        mov     %rsp, (%rdi)
        mov     %rsi, %rsp
        .irp    name, r15, r14, r13, r12, rbp, rbx
        pop     %\name
        .endr
        ret

LABEL(host_call)
        mov     %rcx, %r10
        mov     8(%rsp), %rax
        syscall
        ret

LABEL(return_from_trap)
        mov     $__NR_rt_sigreturn, %eax
        syscall

// After a fault at `copy_instruction`, traps.c continues at `copy_failed`.
LABEL(copy_checked)
        mov     %rdx, %rcx
LABEL(copy_instruction)
        rep movsb
        mov     $1, %eax
        ret
LABEL(copy_failed)
        xor     %eax, %eax
        ret

LABEL(memcpy)
        mov     %rdi, %rax
        mov     %rdx, %rcx
        rep movsb
        ret

LABEL(memset)
        mov     %rdi, %r8
        mov     %esi, %eax
        mov     %rdx, %rcx
        rep stosb
        mov     %r8, %rax
        ret

        .lcomm  return_address, 8
        .section .note.GNU-stack, "", @progbits
