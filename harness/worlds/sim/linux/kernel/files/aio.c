// Linux's own asynchronous I/O. Each request is complete when io_submit returns, as it is there without O_DIRECT.
#include "files.h"
#include <linux/aio_abi.h>
#include <sys/mman.h>

// The default of fs.aio-max-nr.
#define MAX_EVENTS 65536

struct AioContext {
  unsigned long id;
  Buffer events;
  AioContext *next;
};

static AioContext *find_context(unsigned long id) {
  AioContext *context = current->process->aio_contexts;
  while (context != NULL && context->id != id) context = context->next;
  return context;
}

SYSCALL(io_setup, unsigned capacity, unsigned long *id) {
  if (*id != 0 || capacity == 0) return -EINVAL;
  if (capacity > MAX_EVENTS) return -EAGAIN;
  // libaio looks for a ring of events at this address, and makes a system call if it finds none.
  long address = map_memory(0, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (address < 0) return address;
  *id = address;
  AioContext *context = allocate(sizeof *context);
  *context = (AioContext){.id = address, .next = current->process->aio_contexts};
  current->process->aio_contexts = context;
  return 0;
}

SYSCALL(io_destroy, unsigned long id) {
  AioContext *context = find_context(id);
  if (context == NULL) return -EINVAL;
  wake_all(context);
  unmap_memory(id, PAGE);
  UNLINK(current->process->aio_contexts, context, next);
  buffer_free(&context->events);
  deallocate(context, sizeof *context);
  return 0;
}

void destroy_aio_contexts(void) {
  while (current->process->aio_contexts != NULL) sys_io_destroy(current->process->aio_contexts->id);
}

// The system call that does the same, or an error.
static long call_for(unsigned operation) {
  switch (operation) {
  case IOCB_CMD_PREAD:
  case IOCB_CMD_PREADV:
    return SYS_preadv2;
  case IOCB_CMD_PWRITE:
  case IOCB_CMD_PWRITEV:
    return SYS_pwritev2;
  case IOCB_CMD_FSYNC:
    return SYS_fsync;
  case IOCB_CMD_FDSYNC:
    return SYS_fdatasync;
  default:
    return operation == IOCB_CMD_POLL ? missing("operation", operation, EINVAL) : -EINVAL;
  }
}

static long perform_as(long number, Values arguments) {
  long result = perform_call(number, arguments);
  release_used_files(current);
  return result;
}

static long submit(unsigned long id, const struct iocb *address) {
  struct iocb request;
  if (!copy_checked(&request, address, sizeof request)) return -EFAULT;
  bool notifies = request.aio_flags & IOCB_FLAG_RESFD;
  const File *file = find_file(request.aio_fildes);
  if (file == NULL || (notifies && find_file(request.aio_resfd) == NULL)) return -EBADF;
  long number = call_for(request.aio_lio_opcode);
  if (number < 0) return number;
  if (request.aio_offset < 0) return -EINVAL;
  if (file->handle == 0) return missing("the file type", file->type->mode, EINVAL);

  struct iovec whole = {(void *)request.aio_buf, request.aio_nbytes};
  bool has_parts = request.aio_lio_opcode == IOCB_CMD_PREADV || request.aio_lio_opcode == IOCB_CMD_PWRITEV;
  long parts = has_parts ? (long)request.aio_buf : (long)&whole, count = has_parts ? request.aio_nbytes : 1;
  long result =
      perform_as(number, VALUES(request.aio_fildes, parts, count, request.aio_offset, 0, request.aio_rw_flags));
  if (result == -EBADF || result == -EOPNOTSUPP) return result;

  // Another thread may have destroyed it in the meantime.
  AioContext *context = find_context(id);
  if (context == NULL) return 0;
  struct io_event event = {.data = request.aio_data, .obj = (long)address, .res = result};
  memcpy(buffer_extend(&context->events, sizeof event), &event, sizeof event);
  wake_all(context);
  if (notifies) perform_as(SYS_write, VALUES(request.aio_resfd, (long)&(uint64_t){1}, sizeof(uint64_t)));
  return 0;
}

SYSCALL(io_submit, unsigned long id, long count, const struct iocb *const *requests) {
  if (count < 0 || find_context(id) == NULL) return -EINVAL;
  for (long done = 0; done < count; done++) {
    long error = submit(id, requests[done]);
    if (error < 0) return done > 0 ? done : error;
  }
  return count;
}

SYSCALL(io_getevents, unsigned long id, long least, long most, struct io_event *events,
        const struct timespec *timeout) {
  if (least < 0 || least > most || !is_valid_time(timeout)) return -EINVAL;
  Deadline deadline = after_timespec(timeout);
  for (long woken_by = 0;;) {
    AioContext *context = find_context(id);
    if (context == NULL) return -EINVAL;
    long count = MIN((long)(context->events.size / sizeof *events), most);
    if (count == 0 && woken_by == -EINTR) return -EINTR;
    if (count >= least || woken_by != 0 || time_left(deadline) == 0) {
      if (!copy_checked(events, buffer_front(&context->events), count * sizeof *events)) return -EFAULT;
      buffer_drop(&context->events, count * sizeof *events);
      return count;
    }
    woken_by = block(context, deadline, INTERRUPTIBLE);
  }
}

// No request is ever in progress.
SYSCALL(io_cancel, void) {
  return -EINVAL;
}
