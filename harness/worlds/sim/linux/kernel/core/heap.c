// The kernel's own memory: blocks whose sizes are powers of two, and queues of bytes.
#include "core.h"
#include <sys/mman.h>

#define HEAP_SIZE (2UL << 30)
// Blocks are aligned to 64 bytes, as saved vector registers must be.
#define SMALLEST_ORDER 6

typedef struct FreeBlock {
  struct FreeBlock *next;
  uint64_t mark; // shows a second release, and most writes after the first
} FreeBlock;

static uint64_t mark_of(const FreeBlock *block) {
  return ~((uint64_t)block ^ (uint64_t)block->next);
}

static FreeBlock *free_blocks[64];
static size_t used;

static int order_of(size_t size) {
  int order = SMALLEST_ORDER;
  while ((1UL << order) < size) order++;
  return order;
}

void create_heap(void) {
  int flags = MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED;
  long result = HOST(mmap, KERNEL_HEAP, HEAP_SIZE, PROT_READ | PROT_WRITE, flags, -1);
  if (result < 0) halt(HALT_BOOT_FAILED, -result);
}

void *allocate(size_t size) {
  int order = order_of(size);
  FreeBlock *block = free_blocks[order];
  if (block != NULL) {
    ASSERT(block->mark == mark_of(block));
    free_blocks[order] = block->next;
    block->mark = 0;
    return memset(block, 0, size);
  }
  void *fresh = (void *)(KERNEL_HEAP + used);
  used += 1UL << order;
  if (used > HEAP_SIZE) halt(HALT_EXHAUSTED, ENOMEM);
  return fresh;
}

void deallocate(void *block, size_t size) {
  if (block == NULL) return;
  FreeBlock **list = &free_blocks[order_of(size)];
  FreeBlock *freed = block;
  ASSERT((unsigned long)block - KERNEL_HEAP < used && freed->mark != mark_of(freed));
  freed->next = *list;
  freed->mark = mark_of(freed);
  *list = freed;
}

void *buffer_extend(Buffer *buffer, size_t size) {
  if (buffer->start + buffer->size + size > buffer->capacity) {
    size_t capacity = 1UL << order_of(2 * buffer->size + size);
    Buffer grown = {.bytes = allocate(capacity), .size = buffer->size, .capacity = capacity};
    memcpy(grown.bytes, buffer_front(buffer), buffer->size);
    buffer_free(buffer);
    *buffer = grown;
  }
  void *added = buffer->bytes + buffer->start + buffer->size;
  buffer->size += size;
  return added;
}

void *buffer_front(const Buffer *buffer) {
  return buffer->bytes + buffer->start;
}

void buffer_drop(Buffer *buffer, size_t size) {
  ASSERT(size <= buffer->size);
  buffer->size -= size;
  buffer->start = buffer->size == 0 ? 0 : buffer->start + size;
}

void buffer_free(Buffer *buffer) {
  deallocate(buffer->bytes, buffer->capacity);
  *buffer = (Buffer){0};
}
