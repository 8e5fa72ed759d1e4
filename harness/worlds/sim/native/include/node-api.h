// The part of Node-API that the addon uses. Its ABI is stable, and many installations of Node.js come without headers.
#pragma once
#include <stddef.h>
#include <stdint.h>

typedef struct napi_env__ *napi_env;
typedef struct napi_value__ *napi_value;
typedef struct napi_callback_info__ *napi_callback_info;
typedef napi_value (*napi_callback)(napi_env env, napi_callback_info info);
typedef void (*napi_finalize)(napi_env env, void *data, void *hint);

int napi_get_cb_info(napi_env env, napi_callback_info info, size_t *count, napi_value *arguments, napi_value *self,
                     void **data);
int napi_get_value_double(napi_env env, napi_value value, double *result);
int napi_get_value_external(napi_env env, napi_value value, void **result);
int napi_get_buffer_info(napi_env env, napi_value value, void **data, size_t *size);
int napi_create_double(napi_env env, double value, napi_value *result);
int napi_create_external(napi_env env, void *data, napi_finalize finalize, void *hint, napi_value *result);
int napi_create_function(napi_env env, const char *name, size_t length, napi_callback call, void *data,
                         napi_value *result);
int napi_set_named_property(napi_env env, napi_value object, const char *name, napi_value value);
int napi_throw_error(napi_env env, const char *code, const char *message);
