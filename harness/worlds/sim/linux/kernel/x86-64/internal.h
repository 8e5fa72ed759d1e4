// What the files of this folder share.
#pragma once
#include "../processes/processes.h"

#define SYSCALL_LENGTH 2
#define VSYSCALL_GETTIMEOFDAY 0xffffffffff600000UL
#define TRAP_FLAG 0x100UL
#define DIRECTION_FLAG 0x400UL
// The arithmetic flags, the direction flag and the flag that shows CPUID.
#define PROGRAM_FLAGS 0x200cd5UL

// Labels in entry.S.
extern const char enter_system_call[], enter_function[], copy_instruction[], copy_failed[], return_from_trap[];
extern const char call_gettimeofday[];

void save_vectors(Vectors *vectors);
void load_vectors(const Vectors *vectors);
// Performs the instruction that has just faulted, if it is one that reads the processor's identity or clock.
bool emulate_instruction(Registers *registers);
void patch_call_site(uint8_t *site, uint32_t number);
void patch_vsyscall_pointer(const uint8_t *return_address);
// If the thread has just hit a breakpoint of `breakpoints.c`, removes it and lets the thread go on.
bool pass_breakpoint(Registers *registers);
