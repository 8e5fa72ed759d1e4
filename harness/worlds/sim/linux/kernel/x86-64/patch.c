// A trapped system call costs microseconds. So the instruction before it, if it is a known one, becomes a jump to a
// trampoline that enters the kernel directly. The `syscall` itself stays, for code that jumps to it.
#include "internal.h"
#include <sys/mman.h>

#define POOL_SIZE (256UL << 10)
#define JUMP 0xe9
#define JUMP_LENGTH 5
#define NOP 0x90
#define ALL_ACCESS (PROT_READ | PROT_WRITE | PROT_EXEC)

typedef struct __attribute__((packed)) {
  uint8_t displaced[8];
  uint8_t load_rcx[2];
  const void *return_address;
  uint8_t jump_indirect[6];
  const void *target;
} Trampoline;

// A jump reaches 2 GiB. One pool lies below programs with fixed addresses, and one below all other code.
static const unsigned long pools[] = {1UL << 20, LIBRARY_AREA - POOL_SIZE};

typedef struct {
  const char *bytes;
  size_t size;
  size_t displaced; // the last bytes, which are whole instructions that no jump leads into
} Ending;

#define ENDING(bytes, displaced) {bytes, sizeof(bytes) - 1, displaced}
#define LONGEST_ENDING 10

// The code before the calls that do not load their number last.
static const Ending endings[] = {
    // Go: mov %rcx, %rsi; mov %rbx, %rdi
    ENDING("\x48\x89\xce\x48\x89\xdf", 6),
    // The function `syscall`, with which Rust and Erlang reach futexes: mov %r9, %r8; mov 8(%rsp), %r9
    ENDING("\x4d\x89\xc8\x4c\x8b\x4c\x24\x08", 5),
    // The calls that can be cancelled, in musl and newer glibc: mov 16(%rsp), %r9; mov %r11, 8(%rsp)
    ENDING("\x4c\x8b\x4c\x24\x10\x4c\x89\x5c\x24\x08", 5),
    // `read` in older glibc: mov %eax, %r8d; mov 8(%rsp), %edi; xor %eax, %eax
    ENDING("\x41\x89\xc0\x8b\x7c\x24\x08\x31\xc0", 6),
    // `open` in glibc: mov %rdi, %rsi; mov $AT_FDCWD, %edi
    ENDING("\x48\x89\xfe\xbf\x9c\xff\xff\xff", 5),
};

// Returns the length of the known code that ends at `site`, or 0.
static size_t displaceable_length(const uint8_t *site, uint32_t number) {
  static const uint8_t move_to_rax[] = {0x48, 0xc7, 0xc0};
  static const uint8_t move_to_eax = 0xb8;

  // The page before may not be mapped.
  if ((unsigned long)site % PAGE < LONGEST_ENDING) return 0;
  for (const Ending *ending = endings; ending < endings + COUNT_OF(endings); ending++) {
    if (memcmp(site - ending->size, ending->bytes, ending->size) == 0) return ending->displaced;
  }
  if (memcmp(site - sizeof number, &number, sizeof number) != 0) return 0;
  if (memcmp(site - 7, move_to_rax, sizeof move_to_rax) == 0) return 7;
  bool may_have_prefix = (site[-6] & 0xf0) == 0x40;
  return site[-5] == move_to_eax && !may_have_prefix ? 5 : 0;
}

static Trampoline *allocate_near(const uint8_t *site) {
  for (size_t i = 0; i < COUNT_OF(pools); i++) {
    unsigned *used = &current->process->space->layout.patches.used[i];
    if ((unsigned long)site - pools[i] > INT_MAX || *used == POOL_SIZE / sizeof(Trampoline)) continue;
    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
    if (*used == 0 && HOST(mmap, pools[i], POOL_SIZE, ALL_ACCESS, flags, -1) < 0) continue;
    return (Trampoline *)pools[i] + (*used)++;
  }
  return NULL;
}

void patch_call_site(uint8_t *site, uint32_t number) {
  // Unwinders recognize a signal frame by the bytes of this call.
  if (number == SYS_rt_sigreturn) return;
  size_t length = displaceable_length(site, number);
  Trampoline *trampoline = length == 0 ? NULL : allocate_near(site);
  // The page stays writable, because it may have been so before.
  if (trampoline == NULL || HOST(mprotect, (unsigned long)site / PAGE * PAGE, PAGE, ALL_ACCESS) < 0) return;

  uint8_t *start = site - length;
  *trampoline = (Trampoline){
      .load_rcx = {0x48, 0xb9},
      .return_address = site + SYSCALL_LENGTH,
      .jump_indirect = {0xff, 0x25},
      .target = enter_system_call,
  };
  memset(trampoline->displaced, NOP, sizeof trampoline->displaced);
  memcpy(trampoline->displaced, start, length);
  int32_t distance = (uint8_t *)trampoline - (start + JUMP_LENGTH);
  start[0] = JUMP;
  memcpy(start + 1, &distance, sizeof distance);
}

// Without a vDSO, Go before 1.15 reads each clock through a variable that points into the vsyscall page:
// mov variable(%rip), %rax; call *%rax
void patch_vsyscall_pointer(const uint8_t *return_address) {
  struct __attribute__((packed)) {
    uint8_t load[3];
    int32_t distance;
    uint8_t call[2];
  } code;
  if (!copy_checked(&code, return_address - sizeof code, sizeof code)) return;
  if (memcmp(code.load, "\x48\x8b\x05", sizeof code.load) != 0) return;
  if (memcmp(code.call, "\xff\xd0", sizeof code.call) != 0) return;
  const char *replacement = call_gettimeofday;
  copy_checked((void *)(return_address - sizeof code.call + code.distance), &replacement, sizeof replacement);
}
